package cli

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
)

// runAtTerminal runs a command that must succeed, with a terminal as its output.
func (l live) runAtTerminal(t *testing.T, line string) string {
	t.Helper()
	person, terminal := openTerminal(t)
	cmd := exec.CommandContext(t.Context(), binary, append(strings.Fields(line), "--data", l.data)...)
	cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = l.dir, []string{lab.ShortWait, "NO_COLOR=1"}, terminal, terminal
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	terminal.Close()
	out, _ := io.ReadAll(person) // a terminal ends with an error
	if err := cmd.Wait(); err != nil {
		t.Fatalf("%s: %v\n%s", line, err, out)
	}
	return string(out)
}

func (l live) writeFile(t *testing.T, name, text string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(l.dir, name), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// findAdvice returns the group of a pattern in the output of a command.
func findAdvice(t *testing.T, out, pattern string) string {
	t.Helper()
	match := regexp.MustCompile(pattern).FindStringSubmatch(out)
	if match == nil {
		t.Fatalf("%q is missing in\n%s", pattern, out)
	}
	return match[1]
}

func TestAdviceOnHeldPort(t *testing.T) {
	t.Parallel()
	need.Program(t, "python3")
	l := startLive(t, nil)
	ip, port := l.Nodes[0].IP, 18100
	file := func(listensOn, keys string) string {
		return fmt.Sprintf("edition: 2\nname: site\nrestart_policy: {max_restarts: 0}\nupdate: {min_ready: 10ms}\nchildren:\n"+
			"- {id: web, run: python3 -m http.server %s, on_exhausted: give_up, ports: {http: {%s}}}\n", listensOn, keys)
	}
	fixedPort, at := strconv.Itoa(port)+" --bind "+ip, fmt.Sprintf("at: '%s:%d'", ip, port)
	const advice = "the node listens on port 18100 itself"
	report := l.expectWithInput(t, 1, file(fixedPort, at), "apply - --wait", advice).err
	l.expect(t, "why site/web", 0, advice)
	l.expect(t, "why site", 0, advice)
	l.expect(t, "start site --wait", 1, advice)
	poll.Until(t, "the advice in status", func() bool { return strings.Contains(l.run(t, "status"), advice) })

	l.expectWithInput(t, 0, file(findAdvice(t, report, `listen on (\S+),`)+" --bind 127.0.0.1", at), "apply - --wait")
	if out := l.run(t, "why site/web"); strings.Contains(out, advice) {
		t.Errorf("the advice outlasts the fix:\n%s", out)
	}
	l.expectWithInput(t, 1, file(fixedPort, at), "apply - --wait", "rolled back", advice)
	poll.Until(t, "the advice on the rollback", func() bool { return strings.Contains(l.run(t, "why site"), advice) })
	listen := findAdvice(t, report, "`(listen: \\d+)` and another `at`")
	l.expectWithInput(t, 0, file(strconv.Itoa(port)+" --bind 127.0.0.1", fmt.Sprintf("at: '%s:%d', %s", ip, port+1, listen)), "apply - --wait")
}

func TestNoAdviceOnHeldPortForPreviousRevision(t *testing.T) {
	t.Parallel()
	l := startLive(t, nil)
	file := func(command, keysOfA, keysOfB string) string {
		return fmt.Sprintf("name: site\nrestart_policy: {max_restarts: 100, backoff: {fixed: 200ms}}\nupdate: {min_ready: 1h, deadline: 2h}\nchildren:\n"+
			"- {id: a, run: %s, ports: {http: {at: '%s:18102'}}, %s}\n- {id: b, run: %[1]s, %[4]s}\n", command, l.Nodes[0].IP, keysOfA, keysOfB)
	}
	const advice = "the node listens on port 18102 itself"
	l.expectWithInput(t, 0, file(`[sh, -c, "echo port 18102 is in use; exit 1"]`, "", ""), "apply -")
	hasAdvice := func(line string) bool { return strings.Contains(l.run(t, line), advice+", for site/a") }
	poll.Until(t, "the advice", func() bool { return hasAdvice("status") && hasAdvice("why site/b") })

	l.expectWithInput(t, 0, file("sleep 99", "probe: {exec: 'false', start_timeout: 1h}", "starts_after: [a]"), "apply -")
	l.expect(t, "why site/b --json", 0, `"turn": *"waits"`)
	for _, line := range []string{"status", "why site/b"} {
		if hasAdvice(line) {
			t.Errorf("%s gives the advice after the fix", line)
		}
	}
}

func TestHintsOnTreeFile(t *testing.T) {
	t.Parallel()
	const plain = "name: shop\nchildren:\n- id: web\n  run: sleep 99\n  memory: 64m\n"
	l := startLive(t, map[string]string{"plain.yaml": plain, "app/run.sh": "exec sleep 99\n", "dir.yaml": "edition: 2\nname: app\nchildren: [{id: a, run: sh run.sh, dir: ./app}]"})
	for _, command := range []string{"plan", "apply"} {
		if r := l.expectWithInput(t, 0, "", command+" plain.yaml"); r.err != "" {
			t.Errorf("%s gives a script the hint %q", command, r.err)
		}
	}
	l.expect(t, "rollout history shop", 0, "VERSION +UNTIL")
	findAdvice(t, l.runAtTerminal(t, "rollout history shop"), `(REVISION +APPLIED +BY +CHANGES)`)

	limit := findAdvice(t, l.runAtTerminal(t, "validate plain.yaml"), "only a reservation.*add `(.*)`")
	l.writeFile(t, "next.yaml", plain+"  "+strings.Replace(limit, "SIZE", "64m", 1))
	if out := l.runAtTerminal(t, "validate next.yaml"); strings.Contains(out, "reservation") {
		t.Errorf("validate repeats the hint:\n%s", out)
	}

	files := findAdvice(t, l.expectWithInput(t, 1, "", "apply dir.yaml --wait --timeout 2s", "name it in `files`").err, "write `(files: .*)` instead")
	l.writeFile(t, "dir.yaml", "edition: 2\nname: app\nchildren: [{id: a, run: sh run.sh, "+files+"}]")
	l.run(t, "apply dir.yaml --wait")
}

func TestAdviceOnFirstBackup(t *testing.T) {
	t.Parallel()
	l := startLive(t, nil)
	file := func(keys string) string {
		return "edition: 2\nname: shop\nchildren:\n- {id: db, run: sleep 99, volumes: data, " + keys + "}\n" +
			"- {id: kv, run: sleep 99, volumes: kv, replicas: 2, " + keys + "}\n"
	}
	command := regexp.MustCompile(`first backup now: selfware-node (.*)`)
	for _, step := range []struct {
		keys     string
		commands int
	}{{"", 0}, {"backup: {schedule: manual}", 3}, {"backup: {schedule: '@daily'}", 0}} {
		out := l.expectWithInput(t, 0, file(step.keys), "apply - --wait").out
		found := command.FindAllStringSubmatch(out, -1)
		if len(found) != step.commands || !regexp.MustCompile(`\ntree shop is running.*\n$`).MatchString(out) {
			t.Errorf("with %q, want %d commands before the result:\n%s", step.keys, step.commands, out)
		}
		for _, match := range found {
			l.expect(t, match[1], 0, "The backup is complete")
		}
	}
	l.expectWithInput(t, 0, "edition: 2\nname: new\nchildren: [{id: db, run: sleep 99, volumes: data, backup: {schedule: manual, to: /none, env: {RESTIC_PASSWORD: x}}}]",
		"apply -", "unless you want to restore earlier data from the repository, make the first backup now: selfware-node run-job new/db/backup")
}

func TestAdviceOnPauseIsGivenOnce(t *testing.T) {
	t.Parallel()
	l := startLive(t, nil)
	for i, step := range []struct {
		hold      string
		isAdvised bool
	}{{"10s", false}, {"10s", true}, {"10s", false}, {"20s", true}} {
		file := fmt.Sprintf("edition: 2\nname: chat\nupdate: {min_ready: 10ms}\nchildren:\n"+
			"- {id: a, run: sleep 9%d, probe: {exec: ['true']}, ports: {xmpp: {at: '%s:15222', publish: 15223, hold: %s, optional: true}}}", i, l.Nodes[0].IP, step.hold)
		if i > 0 {
			l.expectWithInput(t, 0, file, "plan -", "will pause")
		}
		if out := l.expectWithInput(t, 0, file, "apply - --wait").out; strings.Contains(out, "will pause") != step.isAdvised {
			t.Errorf("deploy %d prints:\n%s", i+1, out)
		}
	}
}

func TestStatusAndTreeOfPath(t *testing.T) {
	t.Parallel()
	l := startLive(t, map[string]string{
		"lab.yaml": twoSleepers,
		"bad.yaml": "name: bad\nchildren: [{id: a, run: 'false', restart_type: temporary}]",
		"ls.yaml":  "name: ls\nchildren: [{id: only, run: sleep 99}]",
	})
	l.run(t, "apply lab.yaml --wait")
	l.expect(t, "apply bad.yaml --wait --stable-for 1m", 1, "bad/a")
	for _, line := range []string{"status lab/pens", "status pens --json", "tree lab/pens", "tree pens --json"} {
		if out := l.run(t, line); !strings.Contains(out, "pens") || strings.Contains(out, "cup") || strings.Contains(out, "bad/a") {
			t.Errorf("%s prints:\n%s", line, out)
		}
	}
	poll.Until(t, "the problem", func() bool { return strings.Contains(l.run(t, "status bad"), "bad/a has failed") })
	l.expect(t, "status bad --check", 1, "1 critical problem.* for bad")
	l.expect(t, "status lab/mug", 2, `has no "lab/mug"`)
	l.expect(t, "tree lab/mug", 1, `has no "lab/mug"`)
	l.expect(t, "ports list", 0, "no ports yet")
	l.expect(t, "tree ls", 0, "cup")
	l.run(t, "apply ls.yaml")
	l.expect(t, "tree ls", 0, `^ls .*\n.*only.*\n$`)
}
