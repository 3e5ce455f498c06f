package oci

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// writeFolder creates a folder with files. A text that begins with "->" makes a symbolic link.
func writeFolder(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		path := filepath.Join(dir, name)
		err := os.MkdirAll(filepath.Dir(path), 0o755)
		if target, isLink := strings.CutPrefix(text, "->"); err == nil && isLink {
			err = os.Symlink(target, path)
		} else if err == nil {
			err = os.WriteFile(path, []byte(text), 0o644)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func TestCommandFollowsDockersRules(t *testing.T) {
	image := Image{Entrypoint: []string{"entry"}, Cmd: []string{"cmd"}}
	own := &Container{Entrypoint: []string{"own"}, SetsEntrypoint: true}
	for want, got := range map[string][]string{
		"entry cmd": image.Command(&Container{}, nil),
		"entry run": image.Command(&Container{}, []string{"run"}),
		"own":       image.Command(own, nil),
		"own run":   image.Command(own, []string{"run"}),
		"hook":      image.Command(own.ForCommand("c", true), []string{"hook"}),
	} {
		if strings.Join(got, " ") != want {
			t.Errorf("got %q, want %s", got, want)
		}
	}
}

func TestLookUpUser(t *testing.T) {
	image := Image{User: "app:staff", root: writeFolder(t, map[string]string{
		"etc/passwd": "root:x:0:0::/root:/bin/sh\nbroken\napp:x:999:998::/home/app:/bin/sh\n",
		"etc/group":  "app:x:998:\n7:x:60:\nstaff:x:50:\nssl:x:101:other,app\n",
	})}
	for user, want := range map[[2]string]string{
		{"", ""}:         "{999 50 [] /home/app}",
		{"", "app"}:      "{999 998 [] /home/app}",
		{"app", "staff"}: "{999 50 [] /home/app}",
		{"app:ssl", ""}:  "{999 101 [] /home/app}",
		{"999:998", ""}:  "{999 998 [] /home/app}",
		{"app:", ""}:     "{999 998 [101] /home/app}",
		{"999", ""}:      "{999 998 [101] /home/app}",
		{"app", ""}:      "{999 998 [101] /home/app}",
		{"999", "7"}:     "{999 7 [] /home/app}",
		{"1234", ""}:     "{1234 0 [] /}",
		{"root", "ssl"}:  "{0 101 [] /root}",
		{"ann", ""}:      `no user "ann"`,
		{"app", "ann"}:   `no group "ann"`,
		{"70000", ""}:    "too high",
	} {
		found, err := image.LookUpUser(user[0], user[1])
		if got := fmt.Sprint(found, err); !strings.Contains(got, want) {
			t.Errorf("%q: got %s, want %s", user, got, want)
		}
	}
}

func TestReadFileStaysInsideTheContainer(t *testing.T) {
	machine := writeFolder(t, map[string]string{"secret": "of the machine"})
	mounted := writeFolder(t, map[string]string{"env": "mounted", "out": "->" + machine + "/secret"})
	image := Image{
		root: writeFolder(t, map[string]string{"usr/env": "image", "link": "->/usr/env", "out": "->../../../../../.." + machine + "/secret", "large": "1234567890"}),
		mounts: []Mount{
			{Source: mounted, Path: "/conf"}, {Source: mounted + "/env", Path: "/conf/one"}, {Source: machine, Path: "/host", OfMachine: true},
		},
	}
	for name, want := range map[string]string{
		"/link": "image", "/conf/env": "mounted", "/conf/one": "mounted", "/conf/../usr/env": "image",
		"/out": "", "/conf/out": "", "/host/secret": "", "/usr": "", "/large": "",
	} {
		if got, err := image.ReadFile(name, 8); string(got) != want || (err == nil) != (want != "") {
			t.Errorf("%s: got %q and %v, want %q", name, got, err, want)
		}
	}
}
