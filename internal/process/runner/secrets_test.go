package runner

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/keeper/leftover"
	"github.com/selfware/selfware/internal/test/need"
)

const canary = "canary-9f27"

// secretsDir is the folder of all children of a runner.
func (g *rig) secretsDir() string {
	g.Helper()
	dir, err := leftover.SecretsDir(g.keeper.marker)
	if err != nil {
		g.Skip(err) // a machine without tmpfs
	}
	return dir
}

func (g *rig) secretFolders() int {
	g.Helper()
	all, err := os.ReadDir(g.secretsDir())
	if err != nil {
		g.Fatal(err)
	}
	return len(all)
}

// TestSecrets: a child of another user finds its secrets, can change none, and nobody but it can read them.
// They are gone when it has ended.
func TestSecrets(t *testing.T) {
	need.Root(t)
	g := newRig(t, Config{})
	dir := g.secretsDir()
	secrets := Secrets{Files: map[string][]byte{"db": []byte(canary), "empty": nil}, Env: []string{"DB=" + canary}}
	script := `cd $CREDENTIALS_DIRECTORY; ls; cat db; echo; stat -c '%a %U' db empty; stat -f -c %T .; echo $DB; rm -f db; touch new; mv db old; ls | wc -l`
	got := g.run(Spec{User: "nobody", Argv: []string{"sh", "-c", script}, Secrets: secrets})
	if want := "db\nempty\n" + canary + "\n400 nobody\n400 nobody\ntmpfs\n" + canary + "\n2\n"; got != want {
		t.Errorf("it says\n%s, not\n%s", got, want)
	}
	if n := g.secretFolders(); n != 0 {
		t.Errorf("%d folders are left", n)
	}
	g.start(Spec{Key: "one", Argv: []string{"sleep", "1000"}, User: "nobody", Secrets: secrets})
	g.wait("one", Up)
	got = g.run(Spec{Key: "other", User: "daemon", Argv: []string{"sh", "-c", "ls " + dir + " " + dir + "/*; cat " + dir + "/*/files/db " + dir + "/*/env; echo tried"}})
	if got != "tried\n" {
		t.Errorf("another user sees %q", got)
	}
}

// TestSecretInNoNote: what the keeper stores of a child, also across upgrades, has no secret.
func TestSecretInNoNote(t *testing.T) {
	h := newHeirs(t, 2)
	g := h.next()
	g.secretsDir()
	g.start(Spec{
		Key: "c", Argv: []string{"sleep", "1000"}, Secrets: Secrets{Files: map[string][]byte{"db": []byte(canary)}, Env: []string{"DB=" + canary}},
		Liveness: &Liveness{Exec: []string{"true"}},
	})
	g.wait("c", Up)
	h.crash(g)
	k, err := Attach(h.conns[0])
	if err != nil {
		t.Fatal(err)
	}
	defer k.Close()
	h.conns = h.conns[1:]
	if note := string(k.procs[0].Note); strings.Contains(note, canary) || !strings.Contains(note, `"Secret":true`) {
		t.Errorf("the note is %s", note)
	}
}

// TestChecksHaveSecrets: an exec check has the environment of its child, also that of a runner that has
// adopted it.
func TestChecksHaveSecrets(t *testing.T) {
	h := newHeirs(t, 2)
	g := h.next()
	g.secretsDir()
	dir := t.TempDir()
	g.start(Spec{
		Key: "c", Argv: []string{"sleep", "1000"}, Dir: dir,
		Secrets: Secrets{Files: map[string][]byte{"db": []byte(canary)}, Env: []string{"DB=" + canary, "TWO=a\nb"}},
		Readiness: &Readiness{Exec: []string{"sh", "-c", `test "$DB" = ` + canary + ` && test "$(cat $CREDENTIALS_DIRECTORY/db)" = $DB && test "$TWO" = "a
b" && echo yes >>asked`}},
	})
	asked := func() int {
		text, _ := os.ReadFile(filepath.Join(dir, "asked"))
		return strings.Count(string(text), "yes")
	}
	g.wait("c", Up)
	h.crash(g)
	before := asked()
	g = h.next()
	eventually(t, "the next runner asks it", func() bool { return asked() > before })
	g.Kill("c")
	g.wait("c", Exited)
	if n := g.secretFolders(); n != 0 {
		t.Errorf("%d folders are left", n)
	}
}

// TestRenew: a child gets its signal for a new value, once, and none for one that it has; a signal that
// was not sent before the runner ended is sent by the next.
func TestRenew(t *testing.T) {
	h := newHeirs(t, 3)
	g := h.next()
	dir := g.secretsDir()
	value := func(s string) map[string][]byte { return map[string][]byte{"db": []byte(s)} }
	g.start(Spec{
		Key: "c", Argv: []string{"sh", "-c", `trap 'cat $CREDENTIALS_DIRECTORY/db; echo' HUP; echo ready; while :; do sleep 0.01; done`},
		Secrets: Secrets{Files: value("one")}, Probe: &Probe{Exec: []string{"sh", "-c", "sleep 0.2"}},
	})
	g.Renew("c", value("two"), "SIGHUP") // it has yet to start: the signal waits until it is up
	g.wait("c", Up)
	g.output("c", "stdout", func(s string) bool { return s == "ready\ntwo\n" })
	g.Renew("c", value("two"), "SIGHUP")
	g.Renew("c", value("three"), "SIGHUP")
	g.output("c", "stdout", func(s string) bool { return s == "ready\ntwo\nthree\n" })
	folders, _ := filepath.Glob(dir + "/*")
	h.crash(g)
	if err := os.WriteFile(filepath.Join(folders[0], signalPendingFile), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	g = h.next()
	g.Renew("c", value("three"), "SIGHUP")
	g.output("c", "stdout", func(s string) bool { return s == "ready\ntwo\nthree\nthree\n" })
	g.Renew("nobody", value("x"), "SIGHUP")
}

// TestSecretsOfAKilledNode: whoever kills what is left also removes the secrets.
func TestSecretsOfAKilledNode(t *testing.T) {
	h := newHeirs(t, 1)
	g := h.next()
	dir := g.secretsDir()
	g.start(Spec{Key: "c", Argv: []string{"sleep", "1000"}, Secrets: Secrets{Files: map[string][]byte{"db": []byte(canary)}}})
	g.wait("c", Up)
	if err := unix.Kill(h.keeper.Process.Pid, unix.SIGKILL); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the secrets are gone", func() bool { _, err := os.Stat(dir); return os.IsNotExist(err) })
	<-g.keeperLost
	_ = g.stop()
}

// TestSecretThatIsNoVariable: the error names the variable, and nothing of the value.
func TestSecretThatIsNoVariable(t *testing.T) {
	g := newRig(t, Config{})
	g.start(Spec{Argv: []string{"true"}, Secrets: Secrets{Env: []string{"DB=" + canary + "\x00"}}})
	if e := g.wait("c", Failed); !strings.Contains(e.Err, "the secret for the variable DB has a zero byte; give it as a file") || strings.Contains(e.Err, canary) || e.Unfit {
		t.Errorf("%+v", e)
	}
}
