package runner

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/process/oci"
	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/wire/execstream"
	"github.com/selfware/selfware/internal/wire/layout"
	"github.com/selfware/selfware/tree"
)

func TestInitReapsOrphansAndPassesOnTheStopSignal(t *testing.T) {
	s := newImageStore(t, imagetest.Options{})
	if _, err := oci.FindInit(); err != nil {
		t.Skip("needs the package catatonit: ", err)
	}
	g := newRig(t, Config{Store: s})
	spec := s.spec("echo ready; exec sleep 1000")
	spec.Container.Init, spec.Grace = true, time.Hour
	g.start(spec)
	g.wait("c", Up)
	g.output("c", "stdout", nil)
	const waitUntilReaped = `pid=$(true & echo $!); for i in $(seq 500); do test -e /proc/$pid || exit 0; sleep 0.01; done; exit 1`
	if text, code := g.execIn(spec, waitUntilReaped, nil); code != 0 {
		t.Errorf("an orphan was not reaped: %s", text)
	}
	g.Stop("c", "test")
	if e := g.wait("c", Exited); e.Code != 128+15 || !e.Requested {
		t.Errorf("got %+v", e)
	}
	g.expectNothingLeft(s)
}

func TestStopSignalToTheFirstProcess(t *testing.T) {
	s := newImageStore(t, imagetest.Options{})
	g := newRig(t, Config{Store: s})
	const server = `sleep 1000 & trap 'kill -USR1 $!; wait $!; exit $?' TERM; echo ready; wait`
	for _, c := range []struct {
		key, script string
		code        int
	}{
		{"handler", server, 128 + 10},
		{"shell", `sh -c "trap 'exit 3' TERM; echo ready; sleep 1000 & wait"; exit $?`, 3},
	} {
		spec := s.spec(c.script)
		spec.Key, spec.Name, spec.Container.SignalsFirst, spec.Grace = c.key, c.key, true, time.Hour
		g.start(spec)
		g.output(c.key, "stdout", nil)
		g.Stop(c.key, "test")
		if e := g.wait(c.key, Exited); e.Code != c.code {
			t.Errorf("%s: got %+v, want code %d", c.key, e, c.code)
		}
	}
}

func TestOwnersOfSecretsAndOutputInAContainer(t *testing.T) {
	s := newImageStore(t, imagetest.Options{})
	g := newRig(t, Config{Store: s})
	spec := s.spec(`cd /run/secrets; su -s /bin/sh app -c 'echo $(stat -c "%a %U" a b c) >/dev/stdout'`)
	spec.Secrets.Files = map[string][]byte{"a": nil, "b": nil, "c": nil}
	spec.Container.SecretAccess = map[string]tree.FileAccess{"b": {Mode: 0o400}, "c": {Owner: "app", Mode: 0o640}}
	if got, want := g.run(spec), "444 root 400 root 640 app\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestCommandInANewContainerHoldsTheVolume(t *testing.T) {
	s := newImageStore(t, imagetest.Options{})
	g := newRig(t, Config{Store: s})
	spec := s.spec("cat /data/note; stat -c %U /data")
	spec.User, spec.Secrets.Files = "app", map[string][]byte{"key": []byte("s3cret")}
	s.addVolume(t, &spec, "/data")
	const script = "echo $(id -un) $(cat /run/secrets/key); read word; echo $word >/data/note; exit 3"
	for _, terminal := range []*execstream.Terminal{nil, {Columns: 80, Rows: 24}} {
		command, err := g.Exec(t.Context(), spec, execstream.Command{Argv: []string{"sh", "-c", script}, User: "root", NewContainer: true, Terminal: terminal})
		if err != nil {
			t.Fatal(err)
		}
		stdin, stdout, _ := command.Streams()
		if line, _ := bufio.NewReader(stdout).ReadString('\n'); strings.TrimSpace(line) != "root s3cret" {
			t.Errorf("the command wrote %q", line)
		}
		spec.Key, spec.Name, g.seen = spec.Key+"x", spec.Name+"x", nil
		g.start(spec)
		eventually(t, "the child waits for the volume", func() bool {
			g.mu.Lock()
			defer g.mu.Unlock()
			return strings.Contains(g.byKey[spec.Key].folders.waitsFor, "is still used")
		})
		io.WriteString(stdin, "repaired\n")
		if exit := command.Wait(); exit.Code != 3 {
			t.Errorf("got %+v", exit)
		}
		command.Close()
		g.wait(spec.Key, Exited)
		g.output(spec.Name, "stdout", func(text string) bool { return text == "repaired\napp\n" })
	}
	g.expectNothingLeft(s)
}

// A deploy can end the sharing of a volume while a console is open. The service must not stay down for that.
func TestCommandThatBeganOnASharedVolumeDelaysNoStart(t *testing.T) {
	s := newImageStore(t, imagetest.Options{})
	g := newRig(t, Config{Store: s})
	before := s.spec("echo started")
	s.addVolume(t, &before, "/data")
	after := before
	after.Folders = new(*before.Folders)
	after.Folders.Volumes = slices.Clone(before.Folders.Volumes)
	before.Folders.Volumes[0].Shared = true
	command, err := g.Exec(t.Context(), before, execstream.Command{Argv: []string{"cat"}, NewContainer: true})
	if err != nil {
		t.Fatal(err)
	}
	defer command.Close()
	if got := g.run(after); got != "started\n" {
		t.Errorf("the child wrote %q", got)
	}
}

func TestFileOfAVolumeAsSubfolder(t *testing.T) {
	s := newImageStore(t, imagetest.Options{})
	g := newRig(t, Config{Store: s})
	spec := s.spec("echo second >>/app/orders.db && cat /app/orders.db")
	file := filepath.Join(s.addVolume(t, &spec, "/app/orders.db"), "orders")
	spec.Folders.Volumes[0].Subfolder, spec.Container.Mounts[0].Subfolder = "orders", "orders"
	if err := os.WriteFile(file, []byte("first\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	got := g.run(spec)
	g.expectNothingLeft(s)
	if kept, _ := os.ReadFile(file); got != "first\nsecond\n" || string(kept) != got {
		t.Errorf("the program wrote %q, and the volume has %q", got, kept)
	}
}

func TestCapabilitiesForRootGiveOtherUsersNone(t *testing.T) {
	const script, none, chown = "grep CapEff /proc/self/status | cut -f 2", "0000000000000000", "0000000000000001"
	s := newImageStore(t, imagetest.Options{Config: layout.Config{User: "app"}})
	g := newRig(t, Config{Store: s})
	for _, c := range []struct {
		key, user string
		forRoot   bool
		want      string
	}{{"of-image", "", true, none}, {"numbered", "1234", true, none}, {"root", "root", true, chown}, {"for-all", "", false, chown}} {
		spec := s.spec(script + "; exec sleep 1000")
		spec.Key, spec.Name, spec.User = c.key, c.key, c.user
		spec.Capabilities, spec.Container.CapabilitiesForRoot = &tree.Only{List: []string{"chown"}}, c.forRoot
		g.start(spec)
		g.wait(c.key, Up)
		if got := strings.TrimSpace(g.output(c.key, "stdout", nil)); got != c.want {
			t.Errorf("%s has the capabilities %s, want %s", c.key, got, c.want)
		}
		if got, _ := g.execIn(spec, script, nil); got != c.want {
			t.Errorf("a command in %s has the capabilities %s, want %s", c.key, got, c.want)
		}
		g.Stop(c.key, "test")
		g.wait(c.key, Exited)
	}
	g.expectNothingLeft(s)
}

func TestEmptyScratchFoldersHideTheImageAndHaveTheirOwnerAndMode(t *testing.T) {
	s := newImageStore(t, imagetest.Options{
		Files:  []imagetest.File{{Path: "/pub/built"}, {Path: "/pub/inner/built"}, {Path: "/kept/built"}, {Path: "/home/app/built"}},
		Config: layout.Config{User: "app"},
	})
	spec := s.spec("touch /home/app/own /pub/inner/own; echo $(stat -c %u:%g:%a /home/app /new /pub /pub/inner /given) $(find /home/app /pub /kept -type f)")
	spec.Container.Scratch = []string{"/home/app", "/new", "/pub", "/pub/inner", "/given", "/kept"}
	spec.Container.EmptyScratch = map[string]tree.EmptyFolder{
		"/home/app": {Mode: new(0o700)}, "/new": {}, "/pub": {GID: new(7)}, "/given": {UID: new(5), GID: new(6), Mode: new(0o2750)},
	}
	g := newRig(t, Config{Store: s})
	want := fmt.Sprintf("%d:%[1]d:700 0:0:1777 0:7:755 0:0:1777 5:6:2750 /home/app/own /pub/inner/own /kept/built\n", imagetest.AppID)
	if got := g.run(spec); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	g.expectNothingLeft(s)
}

func TestScratchFolderInMemoryHasItsOptions(t *testing.T) {
	s := newImageStore(t, imagetest.Options{Files: []imagetest.File{{Path: "/keys/built"}}})
	spec := s.spec(`echo $(stat -f -c %T /keys) $(stat -c %u:%a /keys) $(ls /keys)
		head -c 2000000 /dev/zero >/keys/big 2>/dev/null || echo full; rm /keys/big
		for d in keys bin2; do printf '#!/bin/sh\necho runs' >/$d/x; chmod +x /$d/x; /$d/x 2>/dev/null || echo refused; done
		touch /hidden/x 2>/dev/null || echo read-only`)
	spec.Container.Scratch = []string{"/keys", "/bin2", "/hidden"}
	spec.Container.EmptyScratch = map[string]tree.EmptyFolder{
		"/keys": {InMemory: true, Size: 1 << 20, UID: new(5), Mode: new(0o700)}, "/bin2": {InMemory: true, Exec: true}, "/hidden": {InMemory: true, ReadOnly: true},
	}
	g := newRig(t, Config{Store: s})
	if got, want := g.run(spec), "tmpfs 5:700\nfull\nrefused\nruns\nread-only\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	g.expectNothingLeft(s)
}

func TestReadOnlyContainerWritesOnlyToScratchAndVolumesOfItsImage(t *testing.T) {
	s := newImageStore(t, imagetest.Options{
		Files:  []imagetest.File{{Path: "/app/built"}, {Path: "/cache/built"}, {Path: "/data/built"}},
		Config: layout.Config{Volumes: []string{"/data", "/missing"}, Env: []string{"GONE=1", "KEPT=2"}},
	})
	spec := s.spec("echo $(for f in /x /app/x /etc/hosts /cache/x /new/x /data/x /missing/x; do touch $f 2>/dev/null && echo $f; done) $(ls /cache) ${GONE-unset} $KEPT")
	spec.Container.ReadOnly, spec.Container.Scratch, spec.Container.UnsetEnv = true, []string{"/cache", "/new"}, []string{"GONE"}
	g := newRig(t, Config{Store: s})
	if got, want := g.run(spec), "/cache/x /new/x /data/x /missing/x built x unset 2\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	g.expectNothingLeft(s)
}

func TestHookCanUseTheEntrypoint(t *testing.T) {
	s := newImageStore(t, imagetest.Options{Config: layout.Config{Entrypoint: []string{"sh", "-c"}}})
	spec := s.spec("")
	spec.Argv = []string{"cat /data/steps"}
	s.addVolume(t, &spec, "/data")
	spec.Hooks = &Hooks{BeforeStart: []Hook{{Argv: []string{"echo migrated >/data/steps"}, UsesEntrypoint: true}, {Argv: []string{"test", "-s", "/data/steps"}}}}
	if got := newRig(t, Config{Store: s}).run(spec); got != "migrated\n" {
		t.Errorf("got %q", got)
	}
}

func TestVolumeWithNoCopyStartsEmpty(t *testing.T) {
	s := newImageStore(t, imagetest.Options{Files: []imagetest.File{{Path: "/data/built"}}})
	spec := s.spec("echo files: $(ls /data)")
	s.addVolume(t, &spec, "/data")
	spec.Container.Mounts[0].NoCopy = true
	if got := newRig(t, Config{Store: s}).run(spec); got != "files:\n" {
		t.Errorf("got %q", got)
	}
}
