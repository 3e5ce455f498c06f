package cli

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/internal/test/need"
)

// TestFurtherUnit: the unit for a further node of a machine is that of the first one, but for its
// folders.
func TestFurtherUnit(t *testing.T) {
	read := func(name string) string {
		text, err := os.ReadFile(filepath.Join(checkout, "deploy", name))
		if err != nil {
			t.Fatal(err)
		}
		_, unit, _ := strings.Cut(string(text), "\n[Unit]\n")
		return unit
	}
	want := strings.NewReplacer("/var/lib/selfware", "/var/lib/selfware-%i", "Directory=selfware", "Directory=selfware-%i",
		"selfware node:", "selfware node %i:").Replace(read("selfware-node.service"))
	if got := read("selfware-node@.service"); got != want {
		t.Errorf("selfware-node@.service is\n%s\nnot\n%s", got, want)
	}
}

// TestInstall: the files have the places that packages of Debian give them, and name the program there.
func TestInstall(t *testing.T) {
	need.Program(t, "make")
	dir := t.TempDir()
	for init, files := range map[string][]string{
		"systemd": {"usr/lib/systemd/system/selfware-node.service", "usr/lib/systemd/system/selfware-node@.service", "etc/needrestart/restart.d/selfware-node.service"},
		"openrc":  {"etc/init.d/selfware-node"},
		"runit":   {"etc/sv/selfware-node/run"},
	} {
		cmd := exec.Command("make", "-s", "install-"+init, "DESTDIR="+dir, "PREFIX=/usr")
		cmd.Dir = checkout
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		for _, file := range files {
			text, err := os.ReadFile(filepath.Join(dir, file))
			if err != nil || !strings.Contains(string(text), "/usr/bin/selfware-node") || strings.Contains(string(text), "/usr/local") {
				t.Errorf("%s (%v):\n%s", file, err, text)
			}
		}
	}
}

// TestPackageRefusesOldReleases runs the package's preinst with scripts in place of systemctl and of the running node.
func TestPackageRefusesOldReleases(t *testing.T) {
	text, err := os.ReadFile(filepath.Join(checkout, "deploy/package/preinst"))
	if err != nil {
		t.Fatal(err)
	}
	script := strings.NewReplacer("/run/systemd/system", ".", "/proc/", "./node-", "/exe", "").Replace(string(text))
	versions := fmt.Sprintf(", and version %s works only with version %s or later", release.Name(release.Level), release.Name(release.PreviousLevel))
	const previous = release.PreviousLevel
	for _, test := range []struct {
		nodeLevel, clusterLevel int
		want                    string
	}{
		{previous, previous, ""},
		{previous, 0, ""},
		{release.Level, previous - 1, ""},
		{previous, previous - 1, fmt.Sprint("the cluster of selfware-node.service is at level ", previous-1, versions)},
		{previous - 1, previous - 1, "selfware-node.service runs version old" + versions},
	} {
		dir := t.TempDir()
		for name, text := range map[string]string{
			"systemctl": `case $3 in ExecReload) echo '{ path=/usr/bin/selfware-node ; argv[]=x upgrade --data /d ; }' ;; MainPID) echo 7 ;; *) echo selfware-node.service loaded ;; esac`,
			"node-7": fmt.Sprintf(`case $* in version) echo old ;; 'version --json') echo '"level": %d,' ;; 'status --json --data /d') echo '"level": %d' ;; esac`,
				test.nodeLevel, test.clusterLevel),
		} {
			if err := os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+text), 0o700); err != nil {
				t.Fatal(err)
			}
		}
		cmd := exec.Command("sh", "-c", script, "preinst", "upgrade")
		cmd.Dir, cmd.Env = dir, []string{"PATH=" + dir + ":" + os.Getenv("PATH")}
		if out, err := cmd.CombinedOutput(); (err == nil) != (test.want == "") || !strings.Contains(string(out), test.want) {
			t.Errorf("%+v: got %v, %s", test, err, out)
		}
	}
}
