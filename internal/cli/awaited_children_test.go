package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
)

// slowExitScript appends the name of its child to the file exits, a moment after SIGTERM.
const slowExitScript = `trap 'sleep 0.4; echo $1 >>exits; exit 0' TERM
while :; do sleep 0.1; done
`

func TestStopStartAndScaleWait(t *testing.T) {
	t.Parallel()
	l := startLive(t, map[string]string{"slow.sh": slowExitScript})
	l.expectWithInput(t, 0, strings.ReplaceAll(`edition: 2
name: shop
children:
  - {id: db, run: sh slow.sh db, dir: DIR, min_uptime: 200ms}
  - {id: report, run: sh slow.sh report, dir: DIR, schedule: manual, min_uptime: 200ms}
  - {id: once, run: "true", restart_type: transient}
  - id: front
    supervisor: {}
    children: [{id: web, run: sh slow.sh web, dir: DIR, replicas: 2, min_uptime: 200ms}]
  - {id: api, run: sh slow.sh api, dir: DIR, starts_after: db, min_uptime: 200ms}
`, "DIR", l.dir), "apply - --wait")
	exitsAfter := func(line string) string {
		t.Helper()
		l.expect(t, line, 0, "is finished")
		text, _ := os.ReadFile(filepath.Join(l.dir, "exits"))
		os.Remove(filepath.Join(l.dir, "exits"))
		return strings.Join(strings.Fields(string(text)), " ")
	}
	for _, step := range []struct{ line, exits, then string }{
		{"scale shop/web 3 --wait", "", "3 of 3"},
		{"scale shop/web 1 --wait", "web web", "1 of 1"},
		{"stop shop/front --wait", "web", "0 of "},
		{"start shop/front --wait", "", "1 of 1"},
	} {
		if got := exitsAfter(step.line); got != step.exits {
			t.Errorf("%s has returned after the exits %q, want %q", step.line, got, step.exits)
		}
		l.expect(t, "status shop/front", 0, step.then)
	}
	l.expect(t, "run-job shop/report --detach", 0, "")
	l.Wait("the job to run", func(s apitype.Status) string {
		if status := lab.Workers(s)["shop/report"].Status; status != "running" {
			return "it is " + string(status)
		}
		return ""
	})
	if got := exitsAfter("stop shop --wait --timeout 1ms"); len(strings.Fields(got)) != 4 || !strings.HasSuffix(got, "db") {
		t.Errorf("the stop of the tree has returned after the exits %q, want four with db last", got)
	}
	l.expect(t, "start shop --wait", 0, "the start is finished: 3 children are ready")
	l.expect(t, "stop shop --timeout 1s", 2, "no effect without --wait")
}

func TestStopAndStartWaitFail(t *testing.T) {
	t.Parallel()
	l := startLive(t, map[string]string{"lab.yaml": `edition: 2
name: lab
children:
  - {id: deaf, run: [sh, -c, "trap '' TERM; exec sleep 99"], grace: 2s, min_uptime: 200ms}
  - {id: dies, pool: {size: 0, max: 1, restart_policy: {max_restarts: 1, backoff: {fixed: 0s}}, template: {run: [sh, -c, "echo out of gas; exit 3"], min_uptime: 1m, on_exhausted: {retry_after: 1h}}}}
  - {id: huge, pool: {size: 0, max: 1, template: {run: sleep 99, needs: {disk: none}}}}
`})
	l.run(t, "apply lab.yaml --wait")
	l.expect(t, "stop lab/deaf --wait --timeout 500ms", 1, `timed out after .*, and the stop continues:\n +lab/deaf \(stopping\)`)
	l.expect(t, "stop lab/deaf --wait", 0, "no process is left")
	l.expect(t, "scale lab/dies 1 --wait", 1, `(?s)the scaling has failed:.*out of gas`)
	l.expect(t, "start lab/dies/1 --wait", 1, `(?s)the start has failed:.*out of gas`)
	l.expect(t, "scale lab/huge 1 --wait --timeout 1s", 1, `(?s)timed out.*waits for a node`)
	l.expect(t, "start lab/deaf --wait --stable-for 1h --timeout 3s", 0, "1 child is ready") // its siblings do not matter
}

func TestStartWaitNamesEarlierFailure(t *testing.T) {
	t.Parallel()
	l := startLive(t, nil)
	l.expectWithInput(t, 1, `edition: 2
name: lab
restart_policy: {max_restarts: 1, max_seconds: 2h, backoff: {fixed: 1h}}
children: [{id: a, run: [sh, -c, "test -e fixed && exec sleep 99; exit 4"], dir: `+l.dir+`, min_uptime: 200ms}]
`, "apply - --wait --timeout 1s")
	l.writeFile(t, "fixed", "")
	report := l.expectWithInput(t, 1, "", "start lab --wait", "an earlier failure").err
	l.run(t, findAdvice(t, report, "`selfware-node (restart .*?)`"))
	l.expect(t, "start lab --wait", 0, "1 child is ready")
}

// freezeNode stops the keeper and the agent of a node, so that the node is unreachable while its children keep running. It
// returns when the node is lost.
func freezeNode(t *testing.T, c *lab.Cluster, n *lab.Node) (thaw func()) {
	t.Helper()
	pids := []int{n.PID(), c.AgentPID(n)}
	signal := func(sig syscall.Signal) {
		for _, pid := range pids {
			_ = syscall.Kill(pid, sig) // it may have exited
		}
	}
	signal(syscall.SIGSTOP)
	thaw = sync.OnceFunc(func() { signal(syscall.SIGCONT) })
	t.Cleanup(thaw)
	waitForNodeStatus(t, c, n, "lost")
	return thaw
}

func waitForNodeStatus(t *testing.T, c *lab.Cluster, n *lab.Node, status string) {
	t.Helper()
	l := live{Cluster: c, dir: t.TempDir(), data: c.Nodes[0].Dir}
	row := regexp.MustCompile(`(?m)^\W*` + n.Name + `\b.*\b` + status + `\b`)
	poll.Until(t, n.Name+" to be "+status, func() bool { return row.MatchString(runBinary(t, l.dir, "", "nodes", "--data", l.data).out) })
}

func TestStopWaitCannotConfirmExitOnLostNode(t *testing.T) {
	need.TestAll(t)
	t.Parallel()
	c := lab.StartCluster(t, lab.Config{Bin: binary, Nodes: 3, Profile: "lan"})
	l, lost := live{Cluster: c, dir: t.TempDir(), data: c.Nodes[0].Dir}, c.Nodes[2]
	l.expectWithInput(t, 0, strings.NewReplacer("LOST", lost.Name, "OTHER", c.Nodes[0].Name).Replace(`edition: 2
name: shop
children:
  - {id: db, run: sleep 999, volumes: data, nodes: [LOST]}
  - {id: pinned, run: sleep 999, move_after: never, nodes: [LOST]}
  - {id: job, run: sleep 999, schedule: manual, exclusive: false, nodes: [LOST]}
  - {id: web, run: sleep 999, replicas: 3}
  - {id: pool, run: sleep 999, replicas: 3}
  - {id: single, run: sleep 999, exclusive: true, nodes: [LOST]}
  - {id: singles, run: sleep 999, exclusive: true, replicas: 2, nodes: [LOST]}
  - {id: other, run: sleep 999, nodes: [OTHER]}
`), "apply - --wait")
	l.run(t, "run-job shop/job --detach")
	poll.Until(t, "the job to run", func() bool { return lab.Workers(c.Status())["shop/job"].Status == "running" })
	thaw := freezeNode(t, c, lost)
	for _, line := range []string{"stop shop/db", "stop shop/pinned", "stop shop/job", "stop shop/web", "scale shop/pool 0", "stop shop/pool"} {
		for range 2 {
			l.expect(t, line+" --wait", 1, `cannot confirm the exit of shop/\S+ on `+lost.Name)
		}
	}
	for _, line := range []string{"stop shop/other", "stop shop/single", "scale shop/singles 0", "scale shop/singles 0"} {
		l.expect(t, line+" --wait", 0, "is finished")
	}
	l.expect(t, "start shop/db --wait --timeout 1s", 1, "is on "+lost.Name+", which is lost")

	thaw()
	waitForNodeStatus(t, c, lost, "alive")
	l.expect(t, "start shop/db --wait", 0, "is finished")
	thaw = freezeNode(t, c, lost)
	l.expect(t, "stop shop/pinned --wait", 0, "no process is left") // it ran there only before the first loss

	thaw()
	waitForNodeStatus(t, c, lost, "alive")
	l.expect(t, "start shop/db shop/pinned --wait", 0, "is finished")
	c.Kill(lost)
	l.expect(t, "stop shop --wait", 0, "no process is left")
}

func TestDeleteAndDrainCannotConfirmExitOnLostNode(t *testing.T) {
	need.TestAll(t)
	t.Parallel()
	c := lab.StartCluster(t, lab.Config{Bin: binary, Nodes: 3, Profile: "lan"})
	l, lost := live{Cluster: c, dir: t.TempDir(), data: c.Nodes[0].Dir}, c.Nodes[2]
	for name, keys := range map[string]string{
		"deleted": "nodes: [LOST]", "purged": "nodes: [LOST]", "single": "nodes: [LOST], exclusive: true", "other": "nodes: [OTHER]",
	} {
		file := "{name: " + name + ", children: [{id: a, run: sleep 999, " + keys + "}]}"
		l.expectWithInput(t, 0, strings.NewReplacer("LOST", lost.Name, "OTHER", c.Nodes[0].Name).Replace(file), "apply - --wait")
	}
	thaw := freezeNode(t, c, lost)
	l.expect(t, "delete deleted --wait", 1, "cannot confirm the exit of deleted/a on "+lost.Name)
	l.expect(t, "delete purged --purge --yes", 1, "cannot confirm the exit of purged/a on "+lost.Name)
	l.expect(t, "delete single other --wait", 0, "tree other is gone")
	l.expect(t, "drain "+lost.Name, 1, "cannot confirm the exit of deleted/a on "+lost.Name) // although its tree is gone
	l.expect(t, "drain "+c.Nodes[1].Name, 0, "has no children left")

	thaw()
	waitForNodeStatus(t, c, lost, "draining")
	l.expect(t, "drain "+lost.Name, 0, "has no children left")
}
