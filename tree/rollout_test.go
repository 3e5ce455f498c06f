package tree

import "testing"

func TestLimitsOfAnUpdatePolicy(t *testing.T) {
	for name, c := range map[string]struct {
		policy UpdatePolicy
		want   string
	}{
		"smallest":           {UpdatePolicy{Parallel: 1, Deadline: 1}, ""},
		"largest":            {UpdatePolicy{Parallel: MaxChildren, MinReady: MaxUpdateWait, Deadline: MaxUpdateWait}, ""},
		"no parallel":        {UpdatePolicy{Deadline: 1}, "update.parallel must be"},
		"large parallel":     {UpdatePolicy{Parallel: MaxChildren + 1, Deadline: 1}, "update.parallel must be"},
		"negative min_ready": {UpdatePolicy{Parallel: 1, MinReady: -1, Deadline: 1}, "update.min_ready must be"},
		"long min_ready":     {UpdatePolicy{Parallel: 1, MinReady: MaxUpdateWait + 1, Deadline: 1}, "update.min_ready must be"},
		"no deadline":        {UpdatePolicy{Parallel: 1}, "update.deadline must be"},
		"long deadline":      {UpdatePolicy{Parallel: 1, Deadline: MaxUpdateWait + 1}, "update.deadline must be"},
	} {
		t.Run(name, func(t *testing.T) {
			s := good()
			s.Update = &c.policy
			checkSpec(t, s, c.want)
		})
	}
}
