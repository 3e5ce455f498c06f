package runner

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/network/sockets"
	"github.com/selfware/selfware/internal/process/keeper/leftover"
	"github.com/selfware/selfware/internal/process/oci"
	"github.com/selfware/selfware/internal/storage/volume"
	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/wire/claim"
	"github.com/selfware/selfware/internal/wire/execstream"
	"github.com/selfware/selfware/internal/wire/layout"
	"github.com/selfware/selfware/internal/wire/netmap"
)

// imageStore is a store with one image, in which all folders are ready.
type imageStore struct{ dir string }

func (imageStore) CheckFolders(*claim.Folders, time.Duration) *claim.Obstacle { return nil }
func (imageStore) NoteUse([]string)                                           {}
func (imageStore) ChangeOwner(claim.Volume, int, int) error                   { return errors.New("not for containers") }
func (imageStore) CheckImages() error                                         { return nil }
func (s imageStore) ContainersDir() string                                    { return filepath.Join(s.dir, "containers") }

func (imageStore) RecordUser(claim.Volume, int) error            { return nil }
func (imageStore) SaveSockets(string) error                      { return nil }
func (imageStore) RestoreSockets(string) error                   { return nil }
func (imageStore) RemoveUnusedWorkFolders(func() []string) error { return nil }

func (imageStore) PrepareWorkFolder(context.Context, *claim.Folders, bool, int, int) error {
	return errors.New("not for containers")
}

func (imageStore) PrepareForContainer(v claim.Volume, content *os.File, uid, gid int) error {
	return volume.PrepareForContainer(v.Path, volume.Use{UID: uid, GID: gid, Content: content})
}

func newImageStore(t testing.TB, options imagetest.Options) imageStore {
	t.Helper()
	imagetest.NeedOwnNetwork(t)
	s := imageStore{t.TempDir()}
	for _, dir := range []string{s.dir, filepath.Dir(s.dir)} {
		if err := os.Chmod(dir, 0o711); err != nil {
			t.Fatal(err)
		}
	}
	imagetest.Tiny(t, options).Unpack(t, filepath.Join(s.dir, "image"))
	return s
}

// spec returns the Spec of a container that runs a shell script, or the image's command if the script is empty.
func (s imageStore) spec(script string) Spec {
	spec := Spec{Key: "c", Name: "c", Folders: &claim.Folders{Files: filepath.Join(s.dir, "image")}, Container: &oci.Container{Hostname: "box"}}
	if script != "" {
		spec.Argv = []string{"sh", "-c", script}
	}
	return spec
}

// addVolume gives a Spec an empty volume, and returns its folder.
func (s imageStore) addVolume(t *testing.T, spec *Spec, path string) string {
	data := filepath.Join(s.dir, "volume", "data")
	if err := os.MkdirAll(data, 0o700); err != nil {
		t.Fatal(err)
	}
	spec.Folders.Volumes = []claim.Volume{{Name: "shop/data", Path: data}}
	spec.Container.Mounts = append(spec.Container.Mounts, oci.Mount{Source: data, Path: path})
	return data
}

// expectNothingLeft waits until the runner has no process, bundle, mount or cgroup of a container.
func (g *rig) expectNothingLeft(s imageStore) {
	g.Helper()
	place, _ := g.containers.place()
	eventually(g, "nothing is left of the containers", func() bool {
		mounts, _ := os.ReadFile("/proc/self/mounts")
		files, _ := filepath.Glob(place.Memory + "/*")
		legacy, _ := filepath.Glob("/sys/fs/cgroup/*/" + filepath.Base(place.Cgroups) + "/0?*")
		return len(g.Services())+len(files)+len(legacy)+len(place.FindUnused(nil)) == 0 && !strings.Contains(string(mounts), s.dir)
	})
}

// execIn runs a script in a child, and returns its output and its exit code.
func (g *rig) execIn(child Spec, script string, terminal *execstream.Terminal) (string, int) {
	g.Helper()
	command, err := g.Exec(g.Context(), child, execstream.Command{Argv: []string{"sh", "-c", script}, Terminal: terminal})
	if err != nil {
		g.Fatal(err)
	}
	defer command.Close()
	_, stdout, _ := command.Streams()
	text, _ := io.ReadAll(stdout)
	return strings.TrimSpace(string(text)), command.Wait().Code
}

// addressOf returns the address of a container in the router.
func (g *rig) addressOf(key string) netip.Addr {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.byKey[key].container.address()
}

// expectNetwork checks that a container has this address, and reaches the router.
func (g *rig) expectNetwork(child Spec, addr netip.Addr) {
	g.Helper()
	text, _ := g.execIn(child, "ip -o -4 address show dev eth0; nc -w 30 "+netmap.Gateway.String()+" 1 2>&1", nil)
	if !strings.Contains(text, " "+addr.String()+"/") || !strings.Contains(text, "Connection refused") || g.addressOf(child.Key) != addr {
		g.Errorf("the container should have the address %s, and be refused by the router:\n%s", addr, text)
	}
}

func TestContainerGetsItsSettings(t *testing.T) {
	s := newImageStore(t, imagetest.Options{
		Files: []imagetest.File{{Path: "/etc/app.env", Data: "FROM_FILE=1\n"}, {Path: "/data/", UID: imagetest.AppID}, {Path: "/data/seed", Data: "seed\n"}},
		Config: layout.Config{
			Entrypoint: []string{"sh", "-c"}, Cmd: []string{"echo default"}, User: "app", WorkingDir: "/home/app", Env: []string{"A=image", "B=image"},
		},
	})
	g := newRig(t, Config{Store: s})
	spec := s.spec("")
	spec.Argv = []string{`echo $$ $(id -un) $(hostname) $PWD $HOME $A $B $FROM_FILE $TOKEN $(ulimit -n) $(umask) $(cat $CREDENTIALS_DIRECTORY/key /data/seed) >/dev/stdout
		echo kept >/data/new && touch /cache/x && ! touch /etc/x /conf/x 2>/dev/null && grep -q 'Seccomp:.2' /proc/self/status && grep -q db /etc/hosts`}
	spec.Env, spec.EnvFile, spec.MoreEnvFiles = []string{"B=tree"}, "/etc/app.env", []string{"-missing"}
	spec.Limits, spec.Umask = map[string]Limit{"nofile": {100, 100}}, new(0o027)
	spec.Secrets = Secrets{Files: map[string][]byte{"key": []byte("s3cret\n")}, Env: []string{"TOKEN=t"}}
	spec.Container.Hosts, spec.Container.Scratch = "198.18.0.9 db\n", []string{"/cache"}
	spec.Container.Mounts = []oci.Mount{{Source: "/dev/shm", Path: "/conf", ReadOnly: true, OfMachine: true}}
	data := s.addVolume(t, &spec, "/data")
	if got, want := g.run(spec), "1 app box /home/app /home/app image tree 1 t 100 0027 s3cret seed\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	var st unix.Stat_t
	if err := unix.Stat(data+"/new", &st); err != nil || st.Uid != layout.FirstID+imagetest.AppID {
		t.Errorf("the file in the volume has owner %d: %v", st.Uid, err)
	}
	spec = s.spec("")
	spec.Key, spec.Name, spec.Container.HostNetwork = "default", "default", true
	if got := g.run(spec); got != "default\n" {
		t.Errorf("without a command it wrote %q", got)
	}
	g.expectNothingLeft(s)
}

func TestScratchFoldersGetTheirFirstContent(t *testing.T) {
	s := newImageStore(t, imagetest.Options{
		Files:  []imagetest.File{{Path: "/pub/built", Data: "image\n"}, {Path: "/pub/index", Data: "image\n"}},
		Config: layout.Config{User: "app"},
	})
	content := t.TempDir()
	if err := os.WriteFile(content+"/index", []byte("git\n"), 0o444); err != nil {
		t.Fatal(err)
	}
	spec := s.spec("echo own | tee -a /pub/index >>/new/index; echo $(cat /pub/* /new/*)")
	spec.Container.Scratch = []string{"/new", "/pub"}
	spec.Container.ScratchContent = []oci.Mount{{Source: content, Path: "/new"}, {Source: content, Path: "/pub"}}
	g := newRig(t, Config{Store: s})
	if got, want := g.run(spec), "image git own git own\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	g.expectNothingLeft(s)
}

func TestContainerEndsLikeAProcess(t *testing.T) {
	s := newImageStore(t, imagetest.Options{})
	g := newRig(t, Config{Store: s})
	start := func(spec Spec) {
		g.seen = nil
		g.start(spec)
	}
	for range need.Size(3, 1000) { // the program may exit before its runtime does, or after
		start(s.spec("test ! -e /old && touch /old && exit 7"))
		if e := g.wait("c", Exited); e.Code != 7 || e.Err != "" {
			t.Fatalf("got %+v", e)
		}
	}
	start(s.spec("exec sleep 1000"))
	if err := unix.Kill(g.wait("c", Up).PID, unix.SIGKILL); err != nil {
		t.Fatal(err)
	}
	if e := g.wait("c", Exited); e.Signal != "SIGKILL" || e.Requested {
		t.Errorf("killed from outside: %+v", e)
	}

	spec := s.spec("trap 'exit 3' TERM; echo ready; while :; do sleep 0.01; done")
	spec.Grace = time.Hour
	start(spec)
	g.output("c", "stdout", nil)
	g.Stop("c", "test")
	if e := g.wait("c", Exited); e.Code != 3 || !e.Requested {
		t.Errorf("stopped with a handler: %+v", e)
	}
	spec.Argv = []string{"sleep", "1000"} // as process 1 without a handler, it would never get the signal
	start(spec)
	g.wait("c", Up)
	command, err := g.Exec(t.Context(), spec, execstream.Command{Argv: spec.Argv}) // it must not delay the stop
	if err != nil {
		t.Fatal(err)
	}
	g.Stop("c", "test")
	g.wait("c", Exited)
	command.Close()
	for i := range 8 { // stopped at various points of its start
		start(spec)
		time.AfterFunc(time.Duration(i*i)*time.Millisecond, func() { g.Stop("c", "test") })
		if e := g.wait("c", Exited, Failed); !e.Requested {
			t.Errorf("stopped during its start: %+v", e)
		}
	}
	g.expectNothingLeft(s)
}

func TestContainerThatCannotStartSaysWhy(t *testing.T) {
	s := newImageStore(t, imagetest.Options{Files: []imagetest.File{{Path: "/leak", Link: "/../../../../../../etc/os-release"}}})
	g := newRig(t, Config{Store: s})
	for want, change := range map[string]func(*Spec){
		`not found in $PATH`:                              func(s *Spec) { s.Argv = []string{"nowhere"} },
		`the image has no user "ann"`:                     func(s *Spec) { s.User = "ann" },
		`env_file /leak in its container: open /leak: no`: func(s *Spec) { s.EnvFile = "/leak" },
		`cannot start: cannot set its nofile limit: operation not permitted`: func(s *Spec) {
			s.Limits = map[string]Limit{"nofile": {Unlimited, Unlimited}} // Linux allows that to nobody
		},
		`it mounts /no/such, which does not exist`: func(s *Spec) {
			s.Container.Mounts = []oci.Mount{{Source: "/no/such", Path: "/m", OfMachine: true}}
		},
	} {
		spec := s.spec("true")
		change(&spec)
		g.start(spec)
		if e := g.wait("c", Failed); !strings.Contains(e.Err, want) || e.Unfit != (spec.Container.Mounts != nil) {
			t.Errorf("got %+v, want %s", e, want)
		}
	}
	g.expectNothingLeft(s)
}

func TestHooksChecksAndExecRunInTheContainer(t *testing.T) {
	s := newImageStore(t, imagetest.Options{Files: []imagetest.File{{Path: "/www/index.html", Data: "hello"}}})
	g := newRig(t, Config{Store: s})
	spec := s.spec("touch /running; exec httpd -f -p 80 -h /www")
	data := s.addVolume(t, &spec, "/data")
	hook := func(name string) []Hook {
		return []Hook{{Argv: []string{"sh", "-c", "echo " + name + " $(ls /running 2>/dev/null) $MAINPID $(cat /run/secrets/key) >>/data/hooks"}}}
	}
	spec.Secrets.Files = map[string][]byte{"key": []byte("k")}
	spec.Hooks = &Hooks{BeforeStart: hook("before_start"), AfterStart: hook("after_start"), BeforeStop: hook("before_stop"), AfterStop: hook("after_stop")}
	spec.Probe = &Probe{Listens: []sockets.Port{{Network: "tcp", Number: 80, Netns: g.NetworkOf("c")}}}
	spec.Readiness = &Readiness{HTTP: "http://localhost:80/", Timeout: patience}
	spec.Liveness = &Liveness{Exec: []string{"test", "-e", "/running"}, Interval: 100 * time.Millisecond, Timeout: patience, FailureThreshold: 1}
	g.start(spec)
	pid := g.wait("c", Up).PID

	if text, code := g.execIn(spec, "sleep 1000 & cat /proc/1/comm; exit 5", nil); text != "httpd" || code != 5 {
		t.Errorf("exec wrote %q and exited with %d", text, code)
	}
	if text, code := g.execIn(spec, "tty; pidof sleep", &execstream.Terminal{Columns: 90, Rows: 30}); text != "/dev/pts/0" || code != 1 {
		t.Errorf("exec with a terminal wrote %q and exited with %d", text, code)
	}
	g.SetHosts("c", "198.18.0.7 new\n")
	eventually(t, "the container has new hosts", func() bool {
		hosts, _ := os.ReadFile(fmt.Sprintf("/proc/%d/root/etc/hosts", pid))
		return string(hosts) == "198.18.0.7 new\n"
	})
	g.Stop("c", "test")
	if e := g.wait("c", Exited); e.Hooks != "" || !e.Requested {
		t.Errorf("got %+v", e)
	}
	want := "before_start k\nafter_start /running 1 k\nbefore_stop /running 1 k\nafter_stop k\n"
	if got, _ := os.ReadFile(data + "/hooks"); string(got) != want {
		t.Errorf("the hooks wrote %q, want %q", got, want)
	}
	g.expectNothingLeft(s)
}

func TestNextRunnerTakesOverContainerAndNetwork(t *testing.T) {
	s := newImageStore(t, imagetest.Options{})
	h := newHeirs(t, 3)
	h.store = s
	g := h.next()
	spec := s.spec("exec sleep 1000")
	g.start(spec)
	pid, addr := g.wait("c", Up).PID, g.addressOf("c")
	starting := s.spec("exec sleep 1000")
	starting.Key, starting.Container.HostNetwork = "starting", true
	g.start(starting)
	eventually(t, "the runtime is forked", func() bool { return len(g.Live()) == 2 && g.Live()[1].PID != 0 })
	h.crash(g)

	g = h.next()
	eventually(t, "both are up", func() bool { return len(g.Live()) == 2 && g.Live()[1].Up })
	g.expectNetwork(spec, addr)
	if text, _ := g.execIn(starting, "cat /proc/1/comm", nil); text != "sleep" || g.Live()[0].PID != pid {
		t.Errorf("exec wrote %q; running: %+v", text, g.Live())
	}
	h.crash(g)
	for _, p := range g.Live() {
		if err := leftover.Signal(p.PID, p.StartTime, unix.SIGKILL); err != nil {
			t.Fatal(err)
		}
	}

	g = h.next()
	for _, key := range []string{"c", "starting"} {
		if e := g.wait(key, Exited); e.Signal != "SIGKILL" {
			t.Errorf("got %+v", e)
		}
	}
	g.expectNothingLeft(s)
}

func TestExclusiveContainerEndsWithItsLease(t *testing.T) {
	s := newImageStore(t, imagetest.Options{})
	g := newRig(t, Config{Store: s})
	spec := s.spec("setsid sleep 1000 & exec sleep 1000")
	spec.Exclusive = true
	g.Hold(BootTime() + time.Hour)
	g.start(spec)
	pid := g.wait("c", Up).PID
	command, err := g.Exec(t.Context(), spec, execstream.Command{Argv: []string{"sleep", "1000"}})
	if err != nil {
		t.Fatal(err)
	}
	defer command.Close()
	g.Hold(BootTime())
	if e := g.wait("c", Exited); !e.Fenced || running(pid) {
		t.Errorf("got %+v", e)
	}
	if exit := command.Wait(); exit.Code != 128+int(unix.SIGKILL) {
		t.Errorf("the command ended with %+v", exit)
	}
}

func TestContainerCanNotify(t *testing.T) {
	need.NoRaceDetector(t, "the test binary must be static to run in the image")
	s := newImageStore(t, imagetest.Options{})
	g := newRig(t, Config{Store: s})
	program := speaker(t, "READY=1")
	spec := s.spec("")
	spec.Argv, spec.Env = []string{"/speaker", "READY=1"}, program.Env
	spec.Container.Mounts = []oci.Mount{{Source: filepath.Join(s.dir, "speaker"), Path: "/speaker", ReadOnly: true}}
	if output, err := exec.Command("install", program.Argv[0], spec.Container.Mounts[0].Source).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	spec.Probe = &Probe{Notify: true}
	g.start(spec)
	g.wait("c", Up)
}
