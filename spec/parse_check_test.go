package spec

import (
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/tree"
)

// made is a tree as a Go program writes it, without what a file fills in.
func made() tree.Spec {
	return tree.Spec{
		Name: "mail", Strategy: tree.RestForOne, RestartPolicy: tree.RestartPolicy{MaxRestarts: 2, MaxSeconds: time.Minute},
		Children: []tree.ChildSpec{
			{ID: "queue", RestartType: tree.Permanent, Program: &tree.Program{Argv: []string{"./queue"}}},
			{ID: "out", RestartType: tree.Permanent, Supervisor: &tree.SupervisorSpec{Strategy: tree.OneForOne, RestartPolicy: tree.RestartPolicy{MaxRestarts: 1, MaxSeconds: time.Second}},
				Children: []tree.ChildSpec{{ID: "smtp", RestartType: tree.Transient, Program: &tree.Program{Func: "smtp"}}}},
		},
	}
}

func TestCheck(t *testing.T) {
	if err := Check(made()); err != nil {
		t.Errorf("a good tree: %v", err)
	}
	for _, c := range []struct {
		spoil func(*tree.Spec)
		want  string
	}{
		{func(s *tree.Spec) { s.RestartPolicy.MaxSeconds = 300 }, `cannot use mail: restart_policy.max_seconds must be at least 1ms, not "300ns"`},
		{func(s *tree.Spec) { s.RetryAfter, s.Children[0].Program.Grace = 5, 30 },
			"cannot use mail: on_exhausted.retry_after must be at least 1ms, not \"5ns\"\ncannot use mail/queue: grace must be at least 1ms, not \"30ns\""},
		{func(s *tree.Spec) { s.Children[1].Children[0].Program.Liveness = &tree.Liveness{Heartbeat: 9} },
			`cannot use mail/out/smtp: liveness.heartbeat must be at least 1ms, not "9ns"`},
		{func(s *tree.Spec) { s.Children[1].ID = "queue" }, `cannot use mail/queue: duplicate id "queue" in mail; ids are unique among siblings`},
		{func(s *tree.Spec) { s.RestartPolicy.Backoff = tree.Backoff{Kind: tree.Fixed, Base: time.Hour} },
			"the restart limit can never be reached; lower the back-off or max_restarts, or raise max_seconds to 7200 or more"},
		{func(s *tree.Spec) { s.Children[0].Program.StopSignal = "SIGTREM" }, `did you mean "SIGTERM"?`},
		{func(s *tree.Spec) { s.Children = nil }, "cannot use mail: a tree needs at least one child; add {id: api, run: ./api}"},
		{func(s *tree.Spec) { s.Strategy = "" }, `cannot use mail: unknown strategy ""`},
		{func(s *tree.Spec) { s.Children[0].Children = made().Children }, "cannot use mail/queue: it has children but is not a supervisor"},
	} {
		s := made()
		c.spoil(&s)
		if err := Check(s); err == nil || !strings.HasSuffix(err.Error(), c.want) {
			t.Errorf("got %v\nwant %s", err, c.want)
		}
	}
}
