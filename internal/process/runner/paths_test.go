package runner

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/syntax/envfile"
	"github.com/selfware/selfware/internal/test/need"
)

// Users without an account: the user of the child, and one who deploys.
const (
	childUID    = 61001
	deployerUID = 61002
)

var (
	childUser = strconv.Itoa(childUID)
	childCred = &syscall.Credential{Uid: childUID, Gid: childUID}
)

// userStage is a folder of root that everybody can enter. The child's user owns app/ in it, and only root can
// enter closed/.
type userStage struct{ stage }

func newUserStage(t *testing.T) userStage {
	need.Root(t)
	s := userStage{newStage(t)}
	s.must(os.Chmod(filepath.Dir(s.dir), 0o755))
	s.must(os.Chmod(s.dir, 0o755))
	s.folder("app", childUID, 0o755)
	s.folder("closed", 0, 0o700)
	return s
}

func (s userStage) at(name string) string { return filepath.Join(s.dir, name) }

func (s userStage) own(name string, uid int, mode os.FileMode) {
	s.must(os.Chown(s.at(name), uid, uid))
	s.must(os.Chmod(s.at(name), mode))
}

func (s userStage) folder(name string, uid int, mode os.FileMode) {
	s.must(os.Mkdir(s.at(name), 0o700))
	s.own(name, uid, mode)
}

func (s userStage) file(name, text string, uid int, mode os.FileMode) {
	s.must(os.WriteFile(s.at(name), []byte(text), 0o600))
	s.own(name, uid, mode)
}

func (s userStage) link(name, target string, uid int) {
	s.must(os.Symlink(target, s.at(name)))
	s.must(os.Lchown(s.at(name), uid, uid))
}

// lease takes a write lease on a file until the test ends. Whoever opens the file waits for 45 seconds.
func (s userStage) lease(path string) {
	fd, err := unix.Open(path, unix.O_RDONLY|unix.O_CLOEXEC, 0)
	s.must(err)
	s.Cleanup(func() { unix.Close(fd) })
	_, err = unix.FcntlInt(uintptr(fd), unix.F_SETLEASE, unix.F_WRLCK)
	s.must(err)
}

func TestEnvFileBehindLinks(t *testing.T) {
	s := newUserStage(t)
	s.folder("sticky", 0, 0o777|os.ModeSticky)
	s.folder("deploy", deployerUID, 0o755)
	for _, name := range []string{"private", "linked", "app/private"} {
		s.file(name, "A=1", 0, 0o600)
	}
	s.file("public", "A=1", 0, 0o644)
	s.file("closed/public", "A=1", 0, 0o644)
	s.file("closed/own", "A=1", childUID, 0o600)
	s.file("app/own", "A=1", childUID, 0o600)
	s.file("deploy/own", "A=1", deployerUID, 0o600)
	s.link("by-root", "private", 0)
	s.link("unpacked", "private", childUID)
	s.link("app/by-root", "../private", 0)
	s.link("app/to-own", "own", childUID)
	s.link("app/to-public", s.at("public"), childUID)
	s.link("deploy/to-own", "own", deployerUID)
	s.link("app/to-private", s.at("private"), childUID)
	s.link("app/to-closed", "../closed", childUID)
	s.link("app/up", "..", childUID)
	s.link("app/to-link", "by-root", childUID)
	s.link("app/to-deployer", "../deploy/to-own", childUID)
	s.link("to-planted", "app/to-private", 0)
	s.link("sticky/to-private", "../private", childUID)
	s.link("deploy/to-private", "../private", deployerUID)
	s.link("app/loop", "loop", childUID)
	s.must(os.Link(s.at("linked"), s.at("app/hard")))
	s.file("deploy/shared", "A=1", deployerUID, 0o600)
	s.must(os.Link(s.at("deploy/shared"), s.at("deploy/hard")))
	open, err := os.Open(s.at("closed/public"))
	s.must(err)
	defer open.Close()
	s.link("app/to-descriptor", fmt.Sprint("/proc/self/fd/", open.Fd()), childUID)

	for _, name := range []string{
		"private", "linked", "closed/public", "app/private", "by-root", "unpacked", "app/by-root", "app/to-own", "app/to-public", "deploy/to-own",
		"deploy/hard",
	} {
		if env, err := readEnvFile(childCred, s.at(name), envfile.ParsePlain); err != nil || !slices.Equal(env, []string{"A=1"}) {
			t.Errorf("%s: got %q, %v; want it read", name, env, err)
		}
	}
	for _, name := range []string{
		"app/to-private", "app/to-closed/public", "app/to-closed/own", "app/to-closed/missing", "app/up/private", "app/to-link", "app/to-deployer",
		"to-planted", "sticky/to-private", "deploy/to-private", "app/hard", "app/to-descriptor", "app/loop",
	} {
		if env, err := readEnvFile(childCred, s.at(name), envfile.ParsePlain); err == nil || !strings.Contains(strings.ReplaceAll(err.Error(), s.at(name), ""), " link") {
			t.Errorf("%s: got %q, %v; want an error about the link", name, env, err)
		}
	}
	if _, err := readEnvFile(nil, s.at("app/to-private"), envfile.ParsePlain); err != nil {
		t.Errorf("a child that runs as root may read every file: %v", err)
	}
}

// TestBadEnvFileFailsOnlyItsChild: the start fails at once, whatever has taken the place of the file.
func TestBadEnvFileFailsOnlyItsChild(t *testing.T) {
	s, g := newUserStage(t), newRig(t, Config{})
	s.must(unix.Mkfifo(s.at("app/pipe"), 0o666))
	s.link("app/to-pipe", "pipe", childUID)
	s.link("app/to-device", "/dev/zero", childUID)
	s.file("private", "A=1", 0, 0o600)
	s.link("app/to-private", "../private", childUID)
	s.file("app/huge", "", childUID, 0o600)
	s.must(os.Truncate(s.at("app/huge"), 1<<36))
	s.file("app/leased", "A=1", childUID, 0o600)
	s.lease(s.at("app/leased"))
	for name, want := range map[string]string{
		"pipe": "regular file", "-pipe": "regular file", "to-pipe": "regular file", "to-device": "regular file",
		"huge": "larger than", "leased": "temporarily unavailable", "to-private": "is a link", "-to-private": "is a link",
	} {
		g.start(Spec{Argv: []string{"true"}, User: childUser, Dir: s.at("app"), EnvFile: name})
		if e := g.wait("c", Failed); !strings.Contains(e.Err, want) {
			t.Errorf("%s: %s; want %q", name, e, want)
		}
	}
	if got := g.run(Spec{Argv: []string{"echo", "ok"}, User: childUser, EnvFile: os.DevNull}); got != "ok\n" {
		t.Errorf("with /dev/null as env_file: %q", got)
	}
}

// TestOtherFilesAreReadWithRightsOfChild covers the pid file, the first line of a program and watched files.
func TestOtherFilesAreReadWithRightsOfChild(t *testing.T) {
	s := newUserStage(t)
	s.file("private", "123\n", 0, 0o600)
	s.file("closed/public", "123\n", 0, 0o644)
	s.file("app/own", "123\n", childUID, 0o600)
	s.link("app/to-private", "../private", childUID)
	s.link("app/to-closed", "../closed", childUID)
	for name, readable := range map[string]bool{"app/own": true, "private": false, "app/to-private": false, "app/to-closed/public": false} {
		if pid, err := readPIDFile(childCred, s.at(name)); (pid == 123) != readable {
			t.Errorf("%s as a pid file: %d, %v", name, pid, err)
		}
		if head, ok := readFileHead(childCred, s.at(name)); ok != readable || !ok && len(head) > 0 {
			t.Errorf("%s as a program: %q, %v", name, head, ok)
		}
	}
	watched := []string{"../private", ".", "to-private", "to-closed", "to-closed/*", "*/public"}
	w := newFileWatch(&Spec{User: childUser, Dir: s.at("app"), Hooks: &Hooks{WatchFiles: watched}})
	before := w.computeDigests()
	s.file("private", "changed", 0, 0o600)
	s.file("closed/public", "changed", 0, 0o644)
	for i, after := range w.computeDigests() {
		if changed := after != before[i]; changed != (i == 0) {
			t.Errorf("watched %s has changed: %v", watched[i], changed)
		}
	}
}

// TestGlobMatchesLikeStandardLibrary: the paths are part of digests, which runners of other versions compare.
func TestGlobMatchesLikeStandardLibrary(t *testing.T) {
	s := newStage(t)
	for _, name := range []string{"a.conf", "b.conf", "d/a.conf", "d[1]/c.conf"} {
		s.write(name, name)
	}
	t.Chdir(s.dir)
	for _, pattern := range []string{"*.conf", "./*", "*/*.conf", "*/a.conf", `d\[1]/*`, "d//*", "*/", "d/", "[", "/e[t]c", s.dir + "/*/?.conf"} {
		want, _ := filepath.Glob(pattern)
		if got := globAsUser(nil, pattern); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", pattern, got, want)
		}
	}
}

// TestLeasedProgramDelaysNoOtherStart: exec waits while the owner of a program holds a lease on it.
func TestLeasedProgramDelaysNoOtherStart(t *testing.T) {
	s, g := newUserStage(t), newRig(t, Config{})
	s.file("app/program", "#!/bin/sh\n", childUID, 0o755)
	s.file("script", "#!"+s.at("app/program")+"\n", 0, 0o755)
	s.lease(s.at("app/program"))
	g.start(Spec{Key: "program", Argv: []string{s.at("app/program")}, User: childUser})
	g.start(Spec{Key: "script", Argv: []string{s.at("script")}, User: childUser})
	g.sh("other", "sleep 100")
	g.wait("other", Up)
}

// TestSecretFileOfChildCannotBlockRenewal: the child's user owns its secret files.
func TestSecretFileOfChildCannotBlockRenewal(t *testing.T) {
	s := newUserStage(t)
	dir := s.at("secrets")
	s.must(writeSecrets(dir, &Secrets{Files: map[string][]byte{"huge": []byte("old"), "leased": []byte("old")}}, childCred))
	s.must(os.Truncate(dir+"/files/huge", 1<<40))
	s.lease(dir + "/files/leased")
	s.must(replaceSecrets(dir, map[string][]byte{"huge": []byte("new"), "leased": []byte("new")}))
	for _, name := range []string{"huge", "leased"} {
		if text, _, err := readFilePrefix(nil, dir+"/files/"+name, 10); text != "new" {
			t.Errorf("%s has %q, %v", name, text, err)
		}
	}
}
