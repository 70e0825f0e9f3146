package compose

import (
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

const (
	runChecks  = "capsize run --allow-command --nemesis pause --time-limit 5s --interval 3s --fault-duration 300ms --rate 50 --seed 1 --runtime "
	showChecks = "capsize show --full || true"
	storePlan  = "compose: compose.yaml\nconnect: store:6379\nmembers: store\nspeaks: redis\nchecks:"
)

// The mistakes end the run before the load, so that no runtime has to wait for the work to settle.
func TestACheckRunsAlikeInEveryRuntime(t *testing.T) {
	forEachRuntime(t, harness.VirtualRuntime, func(t *testing.T, runtime string) {
		w := newWorkspace(t, "testdata/checks", "redis")
		t.Parallel()
		w.write("capsize.yaml", storePlan+`
  environment: {tools: 'echo "$GREETING $PWD $(id -u)"; exit 127'}
  missing: {tools: no-such-program}
  syntax: {tools: echo (}
  not SQL: {store: SELECT 1}
  pipe: {shellless: ls | wc}
  missing without a shell: {shellless: no-such-program}
  fails: {shellless: ls /no-such-file}
  passes: {shellless: redis-cli -h store ping}
`)
		w.expect(runChecks+runtime, exitcode.Unknown, "the load was not started: tools: hello /usr 1000")
		w.expect(showChecks, 0, `"missing" cannot run[^?]*not found`, `"syntax" cannot run[^?]*yntax error`, "store: the service is not a PostgreSQL",
			"shellless: the command needs a shell", `"missing without a shell" cannot run`,
			`"fails" was not decided, because the run ended early. It had failed`, `"passes" was not decided, because the run ended early. redis-cli`)
	})
}

func TestAFailedCheckIsAFindingLikeAnyOther(t *testing.T) {
	testtier.Nightly(t)
	w := newWorkspace(t, "testdata/checks", "redis")
	t.Parallel()
	const plan = storePlan + `
  responds: {shellless: redis-cli -h store ping}
  no sets: {tools: '! redis-cli -h store info commandstats | grep "sadd:calls=[0-9][0-9]"'}
`
	w.write("capsize.yaml", plan)
	w.expect("capsize trust compose.yaml && capsize run", exitcode.Usage, "check in shellless: redis-cli")
	w.expect(runChecks+"simulation", exitcode.Violation, `"no sets" failed with exit code 1 on tools`, "cmdstat_sadd:calls=", `"responds" passed 2 min`)
	w.expect("capsize check latest", exitcode.Violation, "cmdstat_sadd:calls=")
	w.expect("capsize repro latest --allow-command", exitcode.Violation, "no sets")
	w.write("capsize.yaml", plan+`accept: {failed check "no sets": known}`)
	w.expect(runChecks+"simulation --runs 2", exitcode.Valid, "accepted")
}

func TestAServiceThatKeepsFailingIsNotValid(t *testing.T) {
	testtier.Nightly(t)
	w := newWorkspace(t, "testdata/checks", "redis")
	t.Parallel()
	w.write("capsize.yaml", storePlan+" {responds: {store: redis-cli ping}}")
	w.expect("TOOLS='sleep 3; echo billed twice; exit 1' "+runChecks+"simulation", exitcode.Unknown, `keeps exiting with exit code 1 after logging "billed twice"`)
	w.expect("TOOLS='sleep 3; mkdir /tmp/once && exit 1; sleep 3600' "+runChecks+"simulation", exitcode.Valid, "has exited with exit code 1")
	w.expect("sed -i '/restart:/d' compose.yaml && TOOLS='timeout 40 redis-server --dir /tmp; exit 1' "+runChecks+"simulation", exitcode.Unknown,
		"tools, which is left alone, has exited with exit code 1")
}

func TestAQueryRunsOnThePrimaryOfPostgreSQL(t *testing.T) {
	testtier.Nightly(t)
	w := newWorkspace(t, root+"/targets/postgres/testdata/compose/postgres", "postgres")
	t.Parallel()
	const plan = `
compose: compose.yaml
connect: pg:5432
members: pg
speaks: postgres
formed: PGPASSWORD=$POSTGRES_PASSWORD psql -h pg-primary -U shop postgres -c 'CREATE DATABASE other' -c '\c other' -c 'CREATE TABLE t AS SELECT 7 AS id'
checks:`
	w.write("capsize.yaml", plan+`
  rows: {pg: "SELECT id, NULL AS note FROM t, generate_series(1, 1000);"}
  primary: {pg: select 1 where pg_is_in_recovery()}
  typo: {pg: SELECT 1 FROM tt}
`)
	w.expect(runChecks+"simulation", exitcode.Violation, "1,000 rows on pg-primary id note 7 NULL", "before any fault", `"primary" passed`, `undecided: "typo"`)
	w.write("capsize.yaml", plan+`
  writes: {pg: WITH gone AS (DELETE FROM t RETURNING id) SELECT id FROM gone}
  two: {pg: SELECT 1; COMMIT}
  column: {pg: SELECT di FROM t}
`)
	w.expect(runChecks+"simulation", exitcode.Unknown, "the load was not started", "read-only transaction")
	w.expect(showChecks, 0, `"two" cannot run`, `column "di" does not exist`)
}

func TestAQueryRunsOnMariaDB(t *testing.T) {
	testtier.Nightly(t)
	w := newWorkspace(t, "", "redis", "mariadb")
	t.Parallel()
	w.write("start.sh", `
echo "FLUSH PRIVILEGES; CREATE USER root@'%' IDENTIFIED BY 'example-password'; GRANT ALL ON *.* TO root@'%';
CREATE DATABASE shop; CREATE TABLE shop.t AS SELECT 7 AS id; CREATE SEQUENCE shop.s;" | sed 's/; /;\n/g' >/tmp/setup.sql
options="--no-defaults --user=mysql --datadir=/tmp/data --innodb-log-file-size=8M --skip-name-resolve"
mariadb-install-db $options --skip-test-db --extra-file=/tmp/setup.sql
exec mariadbd $options --port=3400 --socket=/tmp/socket
`)
	w.write("compose.yaml", `
services:
  store: {image: capsize-standin/redis, command: redis-server --protected-mode no}
  db:
    image: capsize-standin/mariadb
    entrypoint: [sh, -e, /start.sh]
    environment: {MARIADB_ROOT_PASSWORD: example-password}
    volumes: ["./start.sh:/start.sh:ro"]
`)
	w.write("capsize.yaml", storePlan+`
  rows: {db: "SELECT id, NULL AS note FROM t;"}
  none: {db: SELECT id FROM t WHERE id < 0}
`)
	w.expect(runChecks+"simulation", exitcode.Violation, "1 row on db id note 7 NULL", `"none" passed`)
	w.write("capsize.yaml", storePlan+`
  writes: {db: SELECT NEXTVAL(s)}
  syntax: {db: SELECT id FORM t}
`)
	w.expect(runChecks+"simulation", exitcode.Unknown, "the load was not started", "READ ONLY")
	w.expect(showChecks, 0, `"syntax" cannot run`)
}
