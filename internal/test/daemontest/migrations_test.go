package daemontest

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/lab"
)

// slowMigration runs until the table gate has a row. A sequence is not part of a transaction, so attempts counts every
// attempt, while orders gets a row only from an attempt that commits.
const slowMigration = `select nextval('attempts');
insert into orders (item) values ('migrated');
do $$ begin while not exists (select from gate) loop perform pg_sleep(0.1); end loop; end $$;
`

const countAttempts = "select 'attempts: ' || coalesce(last_value, 0) from pg_sequences where sequencename = 'attempts'"

// TestPortsMigrations checks what docs/guides/postgresql.md promises for examples/postgres/app.yaml.
func TestPortsMigrations(t *testing.T) {
	s := newDatabaseSite(t)
	s.sh(inPostgresExample + "sed -i 's/deadline: 15m/deadline: 15m, min_ready: 1s/' app.yaml; printf sesame | sw secret set app/db")
	s.apply("postgres/app") // both instances try the first migration at once, and it would fail if it ran twice
	if story := s.sh("sw events app"); strings.Contains(story, "before_start failed") {
		t.Errorf("the first migration has failed:\n%s", story)
	}
	s.checkFailingMigration()
	s.checkSlowMigration()

	s.sh("sw rollout revert app --to 1 --wait --yes")
	s.requireVersion("version 1")
	s.sh(inPostgresExample + "sw apply app.yaml --wait")
	s.requireVersion("version 2")
	s.requireRows(countAttempts, "attempts: 2")
	s.requireRows(listOrders, "migrated")
}

// checkFailingMigration checks that a migration that fails halfway changes neither the database nor any instance.
func (s *site) checkFailingMigration() {
	_, first := s.find("app/web/1")
	_, second := s.find("app/web/2")
	s.prepareSecondVersion("insert into orders (item) values ('half'); select 1/0;")
	out, err := s.try(inPostgresExample + "sw apply app.yaml --wait")
	if err == nil || !strings.Contains(out, "division by zero") || !strings.Contains(out, "rolled back") {
		s.T.Fatalf("the update was not rolled back for its migration: %v\n%s", err, out)
	}
	for path, before := range map[string]int{"app/web/1": first, "app/web/2": second} {
		if _, now := s.find(path); now != before {
			s.T.Errorf("%s was restarted", path)
		}
	}
	s.requireVersion("version 1")
	s.requireRows("select count(*) from orders", "0")
}

// checkSlowMigration checks that a migration holds up the update, and takes effect once, although an old instance
// crashes and the node that runs the migration loses power.
func (s *site) checkSlowMigration() {
	// With the database beside an old instance, the extra instance gets a node of its own.
	beside, _ := s.find("app/web/1")
	if home, _ := s.find("db/postgres"); home != beside {
		s.sh("sw move db/postgres --to " + beside.Name)
	}
	s.sh(s.queryCommand("create table gate (); create sequence attempts"))
	s.prepareSecondVersion(slowMigration)
	s.sh(inPostgresExample + "sw apply app.yaml")
	s.expect(s.queryCommand(countAttempts), "attempts: 1")

	other, crashed := s.find("app/web/2")
	s.sh(fmt.Sprint("kill -KILL ", crashed))
	s.expect(fmt.Sprintf("sw tree app | grep -E ' 2 +running' | grep -v 'pid %d '", crashed), "running")
	s.requireVersion("version 1")

	idle := slices.DeleteFunc(s.RunningNodes(), func(n *lab.Node) bool { return n == beside || n == other })
	s.expect("sw tree app | grep -E ' 3 +starting'", "on "+idle[0].Name)
	s.cutPower(idle[0])
	s.expect(s.queryCommand("select 'waiting: ' || count(*) from pg_locks where locktype = 'advisory' and not granted"), "waiting: 1")
	s.requireVersion("version 1")

	s.sh(s.queryCommand("insert into gate default values"))
	s.sh(inPostgresExample + "sw apply app.yaml --wait --timeout 2m")
	s.requireVersion("version 2")
	s.requireRows(countAttempts, "attempts: 2")
	s.requireRows(listOrders, "migrated")
}

// prepareSecondVersion changes the application's page, and adds a migration.
func (s *site) prepareSecondVersion(migration string) {
	s.T.Helper()
	for name, text := range map[string]string{"index.html": "version 2", "migrations/002-change.sql": migration} {
		if err := os.WriteFile(sources+"/examples/postgres/app/"+name, []byte(text), 0o644); err != nil {
			s.T.Fatal(err)
		}
	}
}

// requireVersion checks the page that the application serves through each node that is up.
func (s *site) requireVersion(want string) {
	s.T.Helper()
	for _, n := range s.RunningNodes() {
		if got := s.sh("on " + n.Name + " curl -fsS -m 20 http://127.0.0.1:8080/"); got != want {
			s.T.Fatalf("%s serves %q, want %q", n.Name, got, want)
		}
	}
}
