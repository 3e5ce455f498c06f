package cli

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

// TestAsks: what cannot be undone is asked at a terminal, and there only.
func TestAsks(t *testing.T) {
	t.Parallel()
	l := startLive(t, map[string]string{"lab.yaml": "name: lab\nchildren: [{id: cup, run: sleep 99}]\n"})
	const question, refused = "deletes lab and stops 1 running child. Continue? [y/N]", "not confirmed: nothing was changed"
	l.run(t, "apply lab.yaml --wait")
	for _, test := range []struct {
		line, answer string
		code         int
		want         []string
	}{
		{"validate lab.yaml", "", 0, []string{"lab.yaml: tree lab is valid", "lab.yaml: no `user` is set for lab/cup, so the program runs as root"}},
		{"delete lab", "\n", 1, []string{question, refused}},
		{"delete lab", "no\n", 1, []string{question, refused}},
		{"delete nobody", "", 1, []string{`there is no tree "nobody"`}},
		{"leave", "n\n", 1, []string{"Node n1 will leave the cluster permanently (children that must move: 1).", refused}},
		{"leave --yes", "", 1, []string{"it is the only voter"}},
		{"delete lab --wait", "y\n", 0, []string{question, "tree lab is gone"}},
	} {
		out, code := l.typed(t, test.line, test.answer)
		for _, want := range test.want {
			if !strings.Contains(out, want) || code != test.code {
				t.Errorf("%s, answered %q: exit code %d, want %d; %q is missing in\n%s", test.line, test.answer, code, test.code, want, out)
			}
		}
		if test.answer == "" && strings.Contains(out, "Continue?") {
			t.Errorf("%s asks:\n%s", test.line, out)
		}
	}
	l.run(t, "apply lab.yaml --wait")
	l.run(t, "delete lab")
}

func TestRiskyDeployAsks(t *testing.T) {
	t.Parallel()
	const service = "image: none, x-selfware: {run: sleep 99, image: null, expose: null, stop_signal_to: null, hosts: null}"
	l := startLive(t, map[string]string{"compose.yaml": "name: shop\nservices: {a: {" + service + "}, b: {profiles: [b], " + service + "}}"})
	for _, test := range []struct {
		flags, answer string
		code          int
		keepsService  bool
	}{
		{"--profile b", "", 0, true},
		{"", "n\n", 1, true},
		{"--safe --yes", "", 1, true},
		{"", "y\n", 0, false},
		{"--profile b --safe", "", 0, true},
		{"--yes", "", 0, false},
	} {
		out, code := l.typed(t, "apply compose.yaml "+test.flags, test.answer)
		hasAsked, hasService := strings.Contains(out, "[y/N]"), strings.Contains(l.run(t, "tree shop --file"), "id: b")
		if code != test.code || hasAsked != (test.answer != "") || hasService != test.keepsService {
			t.Fatalf("%+v: exit code %d, and the tree has b: %t\n%s", test, code, hasService, out)
		}
	}
}

func TestScriptCannotDestroyByOmission(t *testing.T) {
	t.Parallel()
	const service = "image: none, x-selfware: {run: 'sleep ${TIME:-99}', image: null, expose: null, stop_signal_to: null, hosts: null}"
	l := startLive(t, map[string]string{
		"with.yaml":    "name: lab\nchildren: [{id: db, run: sleep 99, volumes: [data]}, {id: web, run: sleep 99}]",
		"fewer.yaml":   "name: lab\nchildren: [{id: db, run: sleep 99, volumes: [data]}]",
		"without.yaml": "name: lab\nchildren: [{id: db, run: sleep 99}]",
		"other.yaml":   "name: other\nchildren: [{id: a, run: sleep 99}]",
		"compose.yaml": "name: shop\nservices: {a: {" + service + "}}",
		"prod.env":     "TIME=98",
	})
	l.expect(t, "apply with.yaml --wait --stable-for 1ms", 0, "")
	l.expect(t, "apply fewer.yaml --safe", 1, "the child web is removed")
	l.expect(t, "apply fewer.yaml", 0, "")
	l.expect(t, "plan without.yaml", 0, "a script needs --yes")
	l.expect(t, "apply other.yaml without.yaml", 1, "without.yaml: warning: db no longer has the volume data")
	l.expect(t, "tree other", 1, "no tree")
	l.expect(t, "tree lab --file", 0, "data")
	l.expect(t, "apply without.yaml --yes", 0, "db no longer has the volume data")
	l.expect(t, "apply without.yaml", 0, "no changes")

	l.expect(t, "apply compose.yaml --env-file prod.env", 0, "")
	l.expect(t, "apply compose.yaml", 1, "the variable TIME has a value")
	l.expect(t, "apply compose.yaml --yes", 0, "")
	l.expect(t, "apply compose.yaml --safe", 0, "")
}

// typed runs a command at a terminal, where an answer is typed.
func (l live) typed(t *testing.T, line, answer string) (out string, code int) {
	t.Helper()
	screen, err := os.OpenFile("/dev/ptmx", os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer screen.Close()
	number, err := unix.IoctlGetInt(int(screen.Fd()), unix.TIOCGPTN)
	if err = errors.Join(err, unix.IoctlSetPointerInt(int(screen.Fd()), unix.TIOCSPTLCK, 0)); err != nil {
		t.Fatal(err)
	}
	tty, err := os.OpenFile(fmt.Sprintf("/dev/pts/%d", number), os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), binary, append(strings.Fields(line), "--data", l.data)...)
	cmd.Dir, cmd.Stdin, cmd.Stdout, cmd.Stderr = l.dir, tty, tty, tty
	_, err = screen.WriteString(answer)
	if err = errors.Join(err, cmd.Start(), tty.Close()); err != nil {
		t.Fatal(err)
	}
	text, _ := io.ReadAll(screen) // fails with EIO when the command has ended
	_ = cmd.Wait()
	return string(text), cmd.ProcessState.ExitCode()
}
