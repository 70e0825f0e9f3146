package postgres

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/capsize-dev/capsize/internal/datastore/product"
)

// login prefers a superuser. It looks for Patroni first, because its images are built on the official one, whose variables they ignore.
func login(l product.Launch) product.Login {
	switch {
	case runs(l, "cockroach"):
		return cockroachLogin(l)
	case runs(l, "yugabyted", "yb-tserver"):
		return yugabyteLogin(l)
	}
	return cmp.Or(patroniLogin(l), imageLogin(l))
}

// runs reports whether the command has one of some programs, or a script of that name.
func runs(l product.Launch, programs ...string) bool {
	return slices.ContainsFunc(l.Words(), func(word string) bool {
		return slices.Contains(programs, strings.TrimSuffix(path.Base(word), ".sh"))
	})
}

// imageLogin reads the variables of the official image and of Bitnami's.
func imageLogin(l product.Launch) product.Login {
	database := l.Variable("POSTGRES_DB", "POSTGRESQL_DATABASE")
	if password := l.Variable("POSTGRESQL_POSTGRES_PASSWORD", "POSTGRES_POSTGRES_PASSWORD"); password != "" {
		return product.Login{User: "postgres", Password: password, Database: database}
	}
	// The official image also names a database after the user, but a script of the project's own need not. Every server has "postgres".
	return product.Login{
		User:     cmp.Or(l.Variable("POSTGRES_USER", "POSTGRESQL_USERNAME", "POSTGRESQL_USER"), "postgres"),
		Password: l.Variable("POSTGRES_PASSWORD", "POSTGRESQL_PASSWORD"),
		Database: database,
	}
}

// patroniLogin returns the zero value unless Patroni or Spilo is told of a superuser.
func patroniLogin(l product.Launch) product.Login {
	superuser := readPatroniFile(l).PostgreSQL.Authentication.Superuser
	user := cmp.Or(l.Variable("PATRONI_SUPERUSER_USERNAME"), superuser.Username, l.Variable("PGUSER_SUPERUSER"))
	password := cmp.Or(l.Variable("PATRONI_SUPERUSER_PASSWORD"), superuser.Password, l.Variable("PGPASSWORD_SUPERUSER"))
	if isSpilo := l.Variable("PGROOT", "SPILO_PROVIDER", "SPILO_CONFIGURATION") != ""; isSpilo {
		password = cmp.Or(password, "zalando") // its documented default
	}
	if user == "" && password == "" {
		return product.Login{}
	}
	return product.Login{User: cmp.Or(user, "postgres"), Password: password}
}

// patroniFile is the part of Patroni's configuration that capsize reads.
type patroniFile struct {
	PostgreSQL struct {
		DataDir        string `yaml:"data_dir"`
		Authentication struct {
			Superuser struct{ Username, Password string }
		}
	}
}

// readPatroniFile returns the first configuration for Patroni that is in a variable, or in a file that the command names.
func readPatroniFile(l product.Launch) patroniFile {
	texts := []string{l.Variable("PATRONI_CONFIGURATION", "SPILO_CONFIGURATION")}
	for _, word := range l.Words() {
		if extension := path.Ext(word); extension == ".yml" || extension == ".yaml" {
			texts = append(texts, l.ReadFile(word))
		}
	}
	for _, text := range texts {
		var file patroniFile
		if yaml.Unmarshal([]byte(text), &file) == nil && file != (patroniFile{}) {
			return file
		}
	}
	return patroniFile{}
}

func cockroachLogin(l product.Launch) product.Login {
	database := cmp.Or(l.Variable("COCKROACH_DATABASE"), "defaultdb")
	if password := l.Variable("COCKROACH_PASSWORD"); password != "" {
		return product.Login{User: cmp.Or(l.Variable("COCKROACH_USER"), "root"), Password: password, Database: database}
	}
	return product.Login{User: "root", Database: database}
}

func yugabyteLogin(l product.Launch) product.Login {
	user := cmp.Or(l.Variable("YSQL_USER"), "yugabyte")
	return product.Login{User: user, Password: cmp.Or(l.Variable("YSQL_PASSWORD"), user), Database: cmp.Or(l.Variable("YSQL_DB"), user)}
}
