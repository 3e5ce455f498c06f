package deploytest

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/lab"
)

// loadedFile matches a line of ldd. Only the line of the loader has no arrow.
var loadedFile = regexp.MustCompile(`(=> )?(/\S+) \(0x`)

// installSQLite copies this machine's sqlite3 into a new folder, with its libraries and their loader.
func installSQLite(t *testing.T, dir string) {
	check(t, os.Mkdir(dir, 0o755))
	program, err := exec.LookPath("sqlite3")
	check(t, err)
	check(t, lab.CopyProgram(program, filepath.Join(dir, "sqlite3")))
	list, err := exec.Command("ldd", program).Output()
	check(t, err)
	for _, match := range loadedFile.FindAllStringSubmatch(string(list), -1) {
		name := "loader"
		if match[1] != "" {
			name = filepath.Base(match[2])
		}
		check(t, lab.CopyProgram(match[2], filepath.Join(dir, name)))
	}
}

// recordDevelopersLog returns the file app.db-wal of a developer who commits while the application runs.
func recordDevelopersLog(t *testing.T) string {
	sqlite := exec.Command("sqlite3", "-batch", "-bail", "-init", os.DevNull, "app.db")
	sqlite.Dir = t.TempDir()
	sqlite.Stdin = strings.NewReader(`pragma journal_mode = wal;
create table orders(name text);
insert into orders values ('a test of the developer');
.shell cp app.db-wal committed
`)
	if output, err := sqlite.CombinedOutput(); err != nil {
		t.Fatalf("cannot create the developer's database: %v\n%s", err, output)
	}
	log, err := os.ReadFile(filepath.Join(sqlite.Dir, "committed"))
	check(t, err)
	return string(log)
}
