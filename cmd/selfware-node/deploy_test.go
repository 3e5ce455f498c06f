package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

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
