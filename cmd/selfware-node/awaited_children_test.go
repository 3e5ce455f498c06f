package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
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
	l.Wait("the job to run", func(s api.Status) string {
		if status := lab.Workers(s)["shop/report"].Status; status != "running" {
			return "it is " + status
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

func TestStopWaitCannotConfirmExitOnLostNode(t *testing.T) {
	need.TestAll(t)
	t.Parallel()
	c := lab.StartCluster(t, lab.Config{Bin: binary, Nodes: 3, Profile: "lan"})
	l, lost := live{Cluster: c, dir: t.TempDir(), data: c.Leader().Dir}, c.Follower()
	l.expectWithInput(t, 0, "edition: 2\nname: shop\nchildren: [{id: db, run: sleep 999, volumes: data, nodes: ["+lost.Name+"]}]", "apply - --wait")
	c.Kill(lost)
	l.expect(t, "stop shop --wait", 1, "cannot confirm the exit of shop/db on "+lost.Name)
	l.expect(t, "start shop --wait --timeout 1s", 1, "is on "+lost.Name+", which is lost")
}
