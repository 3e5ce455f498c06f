package cli

import (
	"strings"
	"testing"
)

// TestWaitFailsOfACrashLoop: in each way in which a child gives up, and with what it wrote.
func TestWaitFailsOfACrashLoop(t *testing.T) {
	t.Parallel()
	const (
		policy = "restart_policy: {max_restarts: 1, backoff: {fixed: 0s}}"
		dies   = `id: oven, run: [sh, -c, "sleep 0.1; echo out of gas >&2; exit 1"]`
		never  = "{id: slow, run: sleep 999, min_uptime: 1h}"
	)
	trees := map[string]string{
		"whole":  policy + "\nchildren: [{" + dies + "}]",
		"alone":  policy + "\nchildren: [{" + dies + ", on_exhausted: give_up}, " + never + "]",
		"later":  policy + "\nchildren: [{" + dies + ", on_exhausted: {retry_after: 1h}}]",
		"nested": "restart_policy: {max_restarts: 100, backoff: {fixed: 0s}}\nchildren: [{id: s, supervisor: {" + policy + "}, children: [{" + dies + "}]}]",
	}
	l := startLive(t, nil)
	for name, text := range trees {
		r := runBinary(t, l.dir, "name: "+name+"\n"+text, "apply", "-", "--wait", "--stable-for", "30s", "--data", l.data)
		if r.code != 1 || !strings.Contains(r.err, "/oven:\n    out of gas\n") || strings.Contains(r.err, "timed out") {
			t.Errorf("%s: exit code %d, %s", name, r.code, r.err)
		}
		l.run(t, "delete "+name)
	}
}

func TestWaitForWhatStaysUp(t *testing.T) {
	t.Parallel()
	l := startLive(t, map[string]string{"lab.yaml": `name: lab
children:
  - {id: oven, run: sleep 999}
  - {id: once, run: "true", restart_type: transient}
  - {id: often, run: "false", schedule: every 1s}
`})
	for _, line := range []string{"apply lab.yaml --wait --stable-for 1h --timeout 4s", "apply lab.yaml --wait --stable-for 1h"} {
		if out := l.run(t, line); !strings.Contains(out, "tree lab is running") {
			t.Errorf("%s prints %s", line, out)
		}
	}
}
