package tree

import (
	"strings"
	"testing"
	"time"
)

// nest moves the children of the root below a new supervisor, and returns that supervisor.
func nest(s *Spec) *ChildSpec {
	rules := &SupervisorSpec{Strategy: OneForOne, RestartPolicy: DefaultRestartPolicy()}
	s.Children = []ChildSpec{{ID: "inner", RestartType: Permanent, Supervisor: rules, Children: s.Children}}
	return &s.Children[0]
}

func TestStartFirstConflict(t *testing.T) {
	for want, c := range map[string]ChildSpec{
		"":           {Program: &Program{Ports: []Port{{At: 80}}}},
		"each_node":  {Program: &Program{}, EachNode: true},
		"schedule":   {Program: &Program{}, Job: &Job{}},
		"supervisor": {Supervisor: &SupervisorSpec{}},
		"volumes":    {Program: &Program{Volumes: []Volume{{Name: "pg"}}}},
		"listen":     {Program: &Program{Ports: []Port{{At: 80}, {At: 81, Listen: 8081}}}},
		"each":       {Program: &Program{Ports: []Port{{At: 80, Each: true}}}},
	} {
		if got := c.StartFirstConflict(false); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestValidateSettingsOfEdition2(t *testing.T) {
	policy := func(order UpdateOrder, canary int) *UpdatePolicy {
		return &UpdatePolicy{Parallel: 1, Deadline: time.Minute, Order: order, Canary: canary}
	}
	for i, c := range []struct {
		change func(s *Spec, web *ChildSpec)
		want   string // part of the error; empty if the spec is valid
	}{
		{func(s *Spec, web *ChildSpec) { web.Update, web.Rebalance = policy(StartFirst, 1), true }, ""},
		{func(s *Spec, web *ChildSpec) { s.Edition = 1 }, "edition"},
		{func(s *Spec, web *ChildSpec) { s.RetryMax = time.Minute }, "on_exhausted.max"},
		{func(s *Spec, web *ChildSpec) {
			web.OnExhausted = &Exhausted{RetryAfter: time.Hour, RetryMax: time.Minute}
		}, "on_exhausted.max"},
		{func(s *Spec, web *ChildSpec) { s.RetryAfter, s.RetryMax = time.Minute, time.Minute }, ""},
		{func(s *Spec, web *ChildSpec) { web.Update = policy("", MaxChildren) }, ""},
		{func(s *Spec, web *ChildSpec) { web.Rebalance = true; nest(s) }, ""},
		{func(s *Spec, web *ChildSpec) { web.Rebalance = true; nest(s).Exclusive = true }, "shop/inner/web"},
		{func(s *Spec, web *ChildSpec) { web.Rebalance, s.Exclusive = true, true; nest(s) }, "shop/inner/web"},
		{func(s *Spec, web *ChildSpec) { web.Stays = true; nest(s).Supervisor.Update = policy(StartFirst, 0) }, "with move_after: never"},
		{func(s *Spec, web *ChildSpec) { s.Update = policy("first", 0) }, "update.order"},
		{func(s *Spec, web *ChildSpec) { web.Update = policy("", -1) }, "update.canary"},
		{func(s *Spec, web *ChildSpec) { s.Exclusive, web.Update = true, policy(StartFirst, 0) }, "with exclusive"},
		{func(s *Spec, web *ChildSpec) { s.Update, web.Stays = policy(StartFirst, 0), true }, "with move_after: never"},
		{func(s *Spec, web *ChildSpec) {
			s.Update, web.Update, web.Stays = policy(StartFirst, 0), policy(StopFirst, 0), true
		}, ""},
		{func(s *Spec, web *ChildSpec) { s.Update, web.Replicas, web.Stays = policy(StartFirst, 0), 0, true }, ""},
		{func(s *Spec, web *ChildSpec) { web.Replicas, web.Update = 0, policy(StartFirst, 0) }, "needs replicas"},
		{func(s *Spec, web *ChildSpec) { web.Replicas, web.Update = 0, policy(StopFirst, 0) }, ""},
		{func(s *Spec, web *ChildSpec) { web.Replicas, web.Rebalance = 0, true }, "rebalance"},
		{func(s *Spec, web *ChildSpec) { s.Exclusive, web.Rebalance = true, true }, "rebalance"},
	} {
		s := Spec{Name: "shop", Edition: EditionServices, Strategy: OneForOne, RestartPolicy: DefaultRestartPolicy(),
			Children: []ChildSpec{{ID: "web", RestartType: Permanent, Replicas: 2, Program: &Program{Argv: []string{"./web"}}}}}
		c.change(&s, &s.Children[0])
		err := s.Validate()
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("case %d: got %v, want %q", i, err, c.want)
		}
	}
}
