package logins

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

const loginOfVersion04 = `{"cluster": "c-1", "addresses": ["a", "b", "c"], "ca": "old", "credential": "swc1-x", "name": "ann", "role": "admin"}`

// newHomeWith gives the test a home with one login file.
func newHomeWith(t *testing.T, content string, modified time.Time) (dir string) {
	t.Setenv("HOME", t.TempDir())
	t.Setenv("XDG_CONFIG_HOME", "")
	dir, _ = configFolder()
	if err := replaceFile(filepath.Join(dir, "c-1.json"), []byte(content), modified); err != nil {
		t.Fatal(err)
	}
	return dir
}

func mustLoad(t *testing.T, name string) *Login {
	t.Helper()
	l, err := Load(name)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func newLogin(id, name string) *Login {
	return &Login{Cluster: id, Credential: "swc1-y", ClusterName: name}
}

func TestUsingALoginDoesNotMakeItCurrent(t *testing.T) {
	newHomeWith(t, loginOfVersion04, time.Now().Add(time.Hour)) // the clock was set back since
	if err := newLogin("c-0", "prod").Save(); err != nil {
		t.Fatal(err)
	}
	cfg := mustLoad(t, "c-1").Config()
	cfg.Switched("b")
	cfg.NewCA([]byte("new"))
	cfg = mustLoad(t, "c-1").Config()
	if cfg.API != "b" || !slices.Equal(cfg.Addresses, []string{"c", "a"}) || string(cfg.CA) != "new" {
		t.Errorf("the next client has %s, %v and the CA %s", cfg.API, cfg.Addresses, cfg.CA)
	}
	if current := mustLoad(t, "").Label(); current != "prod" {
		t.Errorf("the current login is %s", current)
	}
}

func TestRunningCommandDoesNotUndoLogout(t *testing.T) {
	dir := newHomeWith(t, "\ufeff"+loginOfVersion04, time.Now())
	cfg := mustLoad(t, "").Config()
	cfg.Switched("b")
	if err := List()[0].Remove(); err != nil {
		t.Fatal(err)
	}
	cfg.NewCA([]byte("new"))
	if left, _ := os.ReadDir(dir); len(left) > 0 {
		t.Errorf("left behind: %v", left)
	}
}

func TestANameMeansOneCluster(t *testing.T) {
	newHomeWith(t, loginOfVersion04, time.Now())
	if err := newLogin("c-2", "prod").Save(); err != nil {
		t.Fatal(err)
	}
	for _, l := range []*Login{newLogin("c-3", "prod"), newLogin("c-3", "c-1"), newLogin("prod", "other")} {
		if err := l.Save(); !errors.Is(err, ErrNameTaken) {
			t.Errorf("%s as %s: %v", l.Cluster, l.ClusterName, err)
		}
	}
	if _, err := Load("prd"); !errors.Is(err, ErrNotFound) || !strings.Contains(err.Error(), "prod and c-1") {
		t.Errorf("a mistyped name: %v", err)
	}
}

func TestDamagedLoginIsRefused(t *testing.T) {
	with := func(field string) string { return "{" + field + "," + loginOfVersion04[1:] }
	for _, content := range []string{
		"", "null", `{"cluster": "c-1"}`, with(`"machines": [{"ssh": "-V"}]`), with(`"machines": [{}]`), with(`"cluster_name": "\u001b[2J"`),
	} {
		newHomeWith(t, content, time.Now())
		if _, err := Load(""); err == nil || !strings.Contains(err.Error(), "logout --cluster c-1") {
			t.Errorf("%s: %v", content, err)
		}
	}
}
