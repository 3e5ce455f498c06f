package simulate

import (
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// TestDelayedRestartKeepsTheLimit checks P3 and P10 while half of a restart limit is reserved for a node that is cut
// off. The other side may restart the child twice a minute, so the random part of a back-off must not shorten the wait.
func TestDelayedRestartKeepsTheLimit(t *testing.T) {
	file := `{name: shop, restart_policy: {max_restarts: 4, max_seconds: 60}, children: [{id: api, run: api}]}`
	cfg := Config{Trees: []tree.Spec{parse(t, file)}, Nodes: 3, For: 10 * time.Minute}
	first := nodeOf(run(t, cfg), "shop/api")
	cfg.Faults = []spec.Fault{{At: time.Minute, Partition: []string{first}}, {At: 2 * time.Minute, Crash: "shop/api", Times: 100, Every: time.Second}}
	r := run(t, cfg)
	var counted []time.Duration // when each restart was decided, or when it happened if it had to wait
	waits := 0
	for _, e := range r.Events {
		if e.Verdict != tree.VerdictRestart {
			continue
		}
		counted = append(counted, e.At)
		if !strings.Contains(e.Text, "it waits because") {
			continue
		}
		for _, l := range r.Lives {
			if l.Node != first && l.From > e.At {
				waits++
				counted[len(counted)-1] = l.From
				if since := l.From - counted[len(counted)-3]; since < time.Minute {
					t.Errorf("the restart at %v is the third within %v", l.From, since)
				}
				break
			}
		}
	}
	if waits < 5 {
		t.Errorf("only %d restarts have waited: %v", waits, counted)
	}
}
