package mariadb

import (
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/product"
)

// launch returns a launch with NAME=VALUE pairs, which mounts a secret.
func launch(variables string) product.Launch {
	env := map[string]string{}
	for pair := range strings.FieldsSeq(variables) {
		name, value, _ := strings.Cut(pair, "=")
		env[name] = value
	}
	return product.Launch{Env: env, ReadFile: func(path string) string { return map[string]string{"/secret": "filed\n"}[path] }}
}

func TestAProjectIsRoutedButTheBuiltInGaleraIsNot(t *testing.T) {
	for _, target := range Targets() {
		if harness.AboutOf(target).Routed {
			t.Errorf("%s is routed, although each node serves its own clients", target.Name())
		}
	}
	if !Protocol().Family.Complete(harness.About{}).Routed {
		t.Error("a Compose project is not routed, although a replica's clients use its primary")
	}
}

func TestLogin(t *testing.T) {
	const user = " MYSQL_USER=app MYSQL_PASSWORD=own MYSQL_DATABASE=shop"
	for variables, want := range map[string]string{
		"":                                      ":/",
		"MARIADB_ROOT_PASSWORD_FILE=/secret":    "root:filed/",
		"MYSQL_ROOT_PASSWORD=p" + user:          "root:p/shop",
		"MYSQL_ALLOW_EMPTY_PASSWORD=1" + user:   "root:/shop",
		"MARIADB_RANDOM_ROOT_PASSWORD=1" + user: "app:own/shop",
		"MYSQL_ROOT_PASSWORD=p MYSQL_ROOT_HOST=localhost" + user: "app:own/shop",
		"MARIADB_ROOT_USER=admin MARIADB_ROOT_PASSWORD=p":        "admin:p/",
		"MYSQL_MASTER_ROOT_PASSWORD=p":                           "root:p/",
	} {
		if got := login(launch(variables)); got.User+":"+got.Password+"/"+got.Database != want {
			t.Errorf("%s: got %+v, want %s", variables, got, want)
		}
	}
}

func TestParseVersion(t *testing.T) {
	for version, want := range map[string]string{
		"11.8.9-MariaDB-log": "MariaDB 11.8.9", "8.4.3": "MySQL 8.4.3", "8.0.36-28.1": "MySQL 8.0.36", "8.0.11-TiDB-v8.5.0": "TiDB 8.5.0",
	} {
		if name, number := parseVersion(version); name+" "+number != want {
			t.Errorf("%s: got %s %s, want %s", version, name, number, want)
		}
	}
}

func TestDataIncludesLogsOutsideTheDataDirectory(t *testing.T) {
	variables := namedValues{
		"datadir": "/db/", "innodb_data_home_dir": "/db/tables", "innodb_log_group_home_dir": "./", "log_bin_basename": "/db2/bin",
	}
	if got := dataDirectories(launch(""), variables); !slices.Equal(got, []string{"/db", "/db2"}) {
		t.Errorf("got %q", got)
	}
}

func TestOnlyGaleraAndGroupReplicationNeedAnOperator(t *testing.T) {
	const status, variables, pairs = "SHOW GLOBAL STATUS", "SHOW GLOBAL VARIABLES", "Variable_name Value;"
	for _, c := range []struct {
		responses    map[string]any
		page, source string
		failsOver    bool
	}{
		{map[string]any{status: pairs + "wsrep_provider_name Galera"}, bootstrap, "", true},
		{map[string]any{variables: pairs + groupName + " g"}, groupRestart, "", true},
		{map[string]any{variables: pairs + "version 8.0.11-TiDB-v8.5.0"}, "", "", true},
		{map[string]any{"SHOW REPLICA": "Source_Host; one"}, "", "one", false},
	} {
		got, err := conn{scripted{responses: c.responses}}.facts(t.Context(), launch(""))
		if err != nil || got.ManualRecovery != c.page || got.Source != c.source || (got.Failover > 0) != c.failsOver {
			t.Errorf("%v: got %+v, %v", c.responses, got, err)
		}
	}
}
