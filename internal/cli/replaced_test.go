package cli

import (
	"bufio"
	"fmt"
	"io"
	"os/exec"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/await"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/node"
)

func labFile(name string, version int) string {
	return fmt.Sprintf("name: %s\nchildren: [{id: oven, run: sleep 99%d}]\n", name, version)
}

func (l live) apply(t *testing.T, text string) {
	t.Helper()
	if r := runBinary(t, l.dir, text, "apply", "-", "--message", "the other job", "--data", l.data); r.code != 0 {
		t.Fatal(r.err)
	}
}

// startWaiting starts a command, and returns when it has printed the cluster's answer. finish returns its result.
func (l live) startWaiting(t *testing.T, stdin, line string) (finish func() result) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), binary, append(strings.Fields(line), "--data", l.data)...)
	var errs strings.Builder
	cmd.Dir, cmd.Stdin, cmd.Stderr = l.dir, strings.NewReader(stdin), &errs
	pipe, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	stdout := bufio.NewReader(pipe)
	first, _ := stdout.ReadString('\n') // if the command has failed, its result says why
	return func() result {
		rest, _ := io.ReadAll(stdout)
		_ = cmd.Wait() // the result has the exit code
		return result{cmd.ProcessState.ExitCode(), first + string(rest), errs.String()}
	}
}

// TestWaitFailsIfItsRevisionIsReplaced lets each command wait for much longer than the test takes.
func TestWaitFailsIfItsRevisionIsReplaced(t *testing.T) {
	t.Parallel()
	l := startLive(t, nil)
	const wait = " --wait --stable-for 1h --timeout 2m"
	wantFailure := func(r result, want string) {
		t.Helper()
		if r.code != 1 || !strings.Contains(r.err, want) {
			t.Errorf("want %q, got exit code %d: %s%s", want, r.code, r.out, r.err)
		}
	}
	finish := l.startWaiting(t, labFile("lab", 1), "apply -"+wait)
	l.apply(t, labFile("lab", 1)) // the same file replaces nothing
	l.apply(t, labFile("lab", 2))
	wantFailure(finish(), "revision 1 of lab was replaced by revision 2, which "+console.UserName()+" applied (the other job)")

	finish = l.startWaiting(t, labFile("lab", 3), "apply -"+wait)
	l.run(t, "rollout revert lab --to 1")
	wantFailure(finish(), "revision 3 of lab was replaced by revision 4, a rollback by")

	finish = l.startWaiting(t, "", "rollout revert lab --to 2"+wait)
	l.apply(t, labFile("lab", 6))
	wantFailure(finish(), "revision 5 of lab was replaced by revision 6")

	finish = l.startWaiting(t, labFile("lab", 7), "apply -"+wait)
	l.run(t, "delete lab")
	wantFailure(finish(), "tree lab was deleted")
}

func TestSettledChangeMustStillBeCurrent(t *testing.T) {
	t.Parallel()
	l := startLive(t, nil)
	cl, err := client.New(client.Config{Socket: node.Socket(l.data)})
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	l.apply(t, labFile("a", 1))
	l.apply(t, labFile("b", 1))
	for second, want := range map[string]string{
		labFile("b", 1): "<nil>", labFile("b", 2): "the file of b was replaced", labFile("c", 1): "tree c was deleted",
	} {
		if err := await.CheckFilesAreCurrent(t.Context(), cl, []string{labFile("a", 1), second}); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	set := func(name, value string) uint64 {
		done, err := cl.SetSecret(t.Context(), name, []byte(value))
		if err != nil {
			t.Fatal(err)
		}
		return done.Index
	}
	index := set("a/key", "1")
	set("a/key", "1")
	set("a/other", "2")
	if err := await.CheckSecretsAreCurrent(t.Context(), cl, []string{"a/key"}, index); err != nil {
		t.Errorf("the secret has kept its value: %v", err)
	}
	set("a/key", "2")
	if err := await.CheckSecretsAreCurrent(t.Context(), cl, []string{"a/key"}, index); err == nil {
		t.Error("a new value of the secret was not noticed")
	}
}
