package daemontest

import (
	"fmt"
	"testing"
)

// TestBackupsOfDumps restores each example's database from the backup of its dumps, after both volumes were removed.
func TestBackupsOfDumps(t *testing.T) {
	for _, example := range []struct{ name, job, client string }{
		{"postgres", "db/backup", "psql -h 127.0.0.1 -U postgres -d app -Atc"},
		{"mariadb", "db/dump", "mariadb --no-defaults -h 127.0.0.1 -u app -NB app -e"},
	} {
		t.Run(example.name, func(t *testing.T) {
			s := newSite(t)
			const password = `"it's a \\secret"`
			query := func(sql string) string {
				return s.sh(fmt.Sprintf("on %s env PGPASSWORD=%s MYSQL_PWD=%[2]s %s %q", s.Nodes[0].Name, password, example.client, sql))
			}
			s.sh("printf %s " + password + " | sw secret set db/password")
			s.apply(example.name + "/db")
			query("create table orders as select 'tea' as item")
			dump := s.runBackupJob(example.job)
			s.sh("sw run-job " + example.job + "/backup")
			if out, err := s.try("sw run-job " + example.job + " -- restore missing"); err == nil || query("select item from orders") != "tea" {
				t.Errorf("a dump that does not exist was restored:\n%s", out)
			}

			s.sh("sw delete db --yes")
			s.expect("sw volumes remove db/data", "Removed")
			s.expect("sw volumes remove db/dumps", "Removed")
			s.apply(example.name + "/db")
			s.sh("sw volumes restore db/dumps --yes")
			s.expect("sw run-job "+example.job+" -- list", dump)
			s.sh("sw run-job " + example.job + " -- restore " + dump)
			if got := query("select item from orders"); got != "tea" {
				t.Errorf("the restored table has %q", got)
			}
		})
	}
}
