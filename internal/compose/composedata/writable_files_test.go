package composedata

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestWritableFiles(t *testing.T) {
	withFolder := &tree.Program{Container: &tree.Container{Scratch: []string{"/etc/a.conf"}}}
	withFile := &tree.Program{Container: &tree.Container{}, Volumes: []tree.Volume{{Name: "v", Path: "/etc/a.conf", Subfolder: "acme"}}}
	for name, c := range map[string]struct {
		file, kind string
		running    *tree.Program
		want       string
	}{
		"a tracked file":               {"tracked.conf", "scratch", nil, "./tracked.conf,scratch<./tracked.conf"},
		"a tracked database":           {"seed.db", "scratch", nil, "./seed.db,scratch<./seed.db"},
		"a running service":            {"tracked.conf", "scratch", withFolder, "./tracked.conf,scratch<./tracked.conf,later"},
		"an untracked file":            {"own.conf", "scratch", nil, "./own.conf,scratch<./own.conf"},
		"a missing file":               {"missing.conf", "scratch", nil, `cannot copy the scratch file "./missing.conf": it does not exist; create it`},
		"missing in a running tree":    {"missing.conf", "scratch", withFolder, "./missing.conf,scratch"},
		"a tracked file as data":       {"tracked.conf", "data", nil, "a-a-conf/tracked.conf<./tracked.conf"},
		"a file that stays as is":      {"tracked.conf", "shipped", nil, "./tracked.conf"},
		"a file that a checkout lacks": {"acme", "data", withFile, "v/acme"},
	} {
		dir := writeProject(t, "+tracked.conf +seed.db own.conf")
		project := loadProject(t, dir, "a: ./"+c.file+":/etc/a.conf\nx-selfware-volumes: {./"+c.file+": "+c.kind+"}")
		plan, err := NewRepeatable(project, dir, map[string]*tree.Program{"a": c.running})
		_, got, _ := strings.Cut(describeMounts(plan), "=")
		if err != nil {
			got = err.Error()
		}
		if got != c.want {
			t.Errorf("%s:\ngot  %s\nwant %s", name, got, c.want)
		}
	}
}

func TestDatabaseAsASingleFileIsRefused(t *testing.T) {
	dir := writeProject(t, "+tracked.db own.sqlite3 own.db3 +tracked store duck notes data/a.db")
	for name, text := range map[string]string{"tracked": "SQLite format 3\x00.", "store": "SQLite format 3\x00.", "duck": "12345678DUCK1234"} {
		must(t, os.WriteFile(dir+"/"+name, []byte(text), 0o600))
	}
	for mounts, isRefused := range map[string]bool{
		"./tracked.db:/a": true, "./own.sqlite3:/a": true, "./own.db3:/a": true, "./missing.db:/a.db": true, "./notes:/a.db": true,
		"./tracked:/a": true, "./store:/a": true, "./duck:/a": true, ".:/app ./store:/app/store": true, "./data:/data; b: ./data/a.db:/a.db": true,
		"./store:/a\nx-selfware-volumes: {./store: host}": true, "./store:/a\nx-selfware-volumes: {./store: data}": true,

		"./notes:/a": false, "./store:/a:ro": false, "./data:/data": false, "./data:/data ./data/a.db:/data/a.db": false,
		"./store:/a\nx-selfware-volumes: {./store: shipped}": false, "./store:/a\nx-selfware-volumes: {./store: scratch}": false,
	} {
		_, ofImport := planFor(t, dir, "a: "+mounts)
		_, ofApply := NewRepeatable(loadProject(t, dir, "a: "+mounts), dir, nil)
		for _, err := range []error{ofImport, ofApply} {
			if (err != nil) != isRefused || isRefused && !strings.Contains(fmt.Sprint(err), "mount that folder") {
				t.Errorf("%s: got %v", mounts, err)
			}
		}
	}
}
