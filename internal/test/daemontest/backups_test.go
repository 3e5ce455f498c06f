package daemontest

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// This file tests the backup jobs of examples/postgres and examples/backup, as their guides describe them.

const (
	// inPostgresExample begins a script that works in the operator's copy of examples/postgres.
	inPostgresExample = "cd " + sources + "/examples/postgres; "
	listOrders        = "select string_agg(item, ',' order by id) from orders"
)

// newDatabaseSite runs examples/postgres/db.yaml, changed to keep two dumps.
func newDatabaseSite(t *testing.T) *site {
	t.Setenv("PATH", filepath.Dir(os.Getenv(binaryVar))+":"+os.Getenv("PATH")) // for the job that runs selfware-node
	s := newSite(t)
	s.sh(inPostgresExample + `sed -i 's/KEEP: "7"/KEEP: "2"/' db.yaml; printf sesame | sw secret set db/password`)
	s.apply("postgres/db")
	return s
}

// queryCommand returns a command that runs SQL in the example's database, from a node that is up.
func (s *site) queryCommand(sql string) string {
	return fmt.Sprintf("on %s env PGPASSWORD=sesame psql -h 127.0.0.1 -U postgres -d app -Atc %q", s.RunningNodes()[0].Name, sql)
}

func (s *site) requireRows(sql, want string) {
	s.T.Helper()
	if got := s.sh(s.queryCommand(sql)); got != want {
		s.T.Fatalf("%s: want %q, got %q", sql, want, got)
	}
}

// runBackupJob runs a job that prints the name of its new backup, and returns that name.
func (s *site) runBackupJob(path string) string {
	s.T.Helper()
	words := strings.Fields(s.sh("sw run-job " + path + " 2>/dev/null"))
	return words[len(words)-1]
}

func (s *site) requireDumpsApart() {
	s.T.Helper()
	homes := strings.Fields(s.sh(`sw volumes | awk '$1 ~ /^db\// {print $2}'`))
	if len(homes) != 2 || homes[0] == homes[1] {
		s.T.Fatalf("the database and its dumps are not on two nodes:\n%s", s.sh("sw volumes"))
	}
}

// restoreIntoEmptyDatabase gives up the database's volume, and restores a dump.
func (s *site) restoreIntoEmptyDatabase(dump string) {
	s.T.Helper()
	s.sh("sw volumes remove db/data")
	s.expect("sw why db/postgres", "db/postgres: running")
	s.requireDumpsApart()
	s.requireRows("select count(*) from pg_tables where schemaname = 'public'", "0")
	s.sh("sw run-job db/backup -- restore " + dump)
}

// TestPortsPostgresDumps checks that the job keeps the newest dumps on another node than the database, and that a
// dump brings the data back after a mistake and after the loss of the database's node.
func TestPortsPostgresDumps(t *testing.T) {
	s := newDatabaseSite(t)
	s.sh(s.queryCommand("create table orders (id serial, item text)"))
	var dumps []string
	for _, item := range []string{"tea", "milk", "bread"} {
		s.sh(s.queryCommand("insert into orders (item) values ('" + item + "')"))
		dumps = append(dumps, s.runBackupJob("db/backup"))
	}
	if kept := strings.Fields(s.sh("sw run-job db/backup -- list 2>/dev/null")); !slices.Equal(kept, dumps[1:]) {
		t.Fatalf("after the dumps %q, the volume has %q", dumps, kept)
	}
	s.requireDumpsApart()

	if out, err := s.try("sw run-job db/backup -- restore " + dumps[0]); err == nil {
		t.Errorf("a dump that was deleted is restored:\n%s", out)
	}
	s.sh("sw restart db/postgres --wait") // the second start must keep the database
	s.requireRows(listOrders, "tea,milk,bread")
	s.sh("sw run-job db/backup -- restore " + dumps[1])
	s.requireRows(listOrders, "tea,milk")

	home, _ := s.find("db/postgres")
	s.cutPower(home)
	s.expect("sw status", "db/postgres waits for its volume db/data")
	s.restoreIntoEmptyDatabase(dumps[2])
	s.requireRows(listOrders, "tea,milk,bread")
}

// TestPortsClusterBackup rebuilds a cluster and its database from what the two jobs have saved, without the sources.
func TestPortsClusterBackup(t *testing.T) {
	s := newDatabaseSite(t)
	// Each node of a site has a data dir with another path.
	const command = `run: [sh, -c, "./save.sh --data /srv/${SELFWARE_NODE}/data"]`
	s.sh(`sed -i 's/KEEP: "7"/KEEP: "2"/; s|run: .*|` + command + `|' ` + sources + "/examples/backup/backup.yaml")
	s.apply("backup/backup")
	s.sh("sw recovery-code > /srv/code; " + s.queryCommand("create table orders as select 1 as id, 'tea' as item"))
	dump := s.runBackupJob("db/backup")
	backups := []string{s.runBackupJob("backup/cluster"), s.runBackupJob("backup/cluster"), s.runBackupJob("backup/cluster")}
	s.sh("mkdir /srv/saved; sw volumes export backup/saved | tar -x -C /srv/saved; sw volumes export db/dumps /srv/dumps.tar")
	if kept := strings.Fields(s.sh("ls /srv/saved")); !slices.Equal(kept, backups[1:]) {
		t.Fatalf("after the backups %q, the volume has %q", backups, kept)
	}

	s.sh("rm -r " + sources + "/examples")
	for _, n := range s.Nodes {
		s.cutPower(n)
	}
	for _, n := range s.Nodes {
		s.sh("rm -r " + n.Dir + " " + filepath.Join(s.stores, n.Name))
		s.connect(n)
	}
	s.formCluster()
	s.sh("sw raft snapshot restore /srv/saved/" + backups[2] + " --yes --recovery-code-file /srv/code")
	s.sh("sw volumes import db/dumps /srv/dumps.tar --replace")
	s.restoreIntoEmptyDatabase(dump)
	s.requireRows(listOrders, "tea")
}
