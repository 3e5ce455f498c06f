package tree

import "testing"

func TestSignificantChildFollowsTheRulesOfOTP(t *testing.T) {
	for name, c := range map[string]struct {
		shutdown AutoShutdown
		restart  RestartType
		replicas int
		want     string
	}{
		"transient":             {AutoAny, Transient, 0, ""},
		"temporary":             {AutoAll, Temporary, 0, ""},
		"permanent":             {AutoAny, Permanent, 0, "shop/inner/a: a permanent child is always restarted"},
		"replicas":              {AutoAny, Transient, 2, "shop/inner/a: it has instances"},
		"no auto_shutdown":      {"", Transient, 0, "auto_shutdown of shop/inner is never"},
		"unknown auto_shutdown": {"some", Transient, 0, `shop/inner: unknown auto_shutdown "some"`},
	} {
		t.Run(name, func(t *testing.T) {
			a := volumeUser("a", nil)
			a.Significant, a.RestartType, a.Replicas = true, c.restart, c.replicas
			s := nestedSpec(a)
			s.Children[0].Supervisor.AutoShutdown = c.shutdown
			checkSpec(t, s, c.want)
		})
	}
}
