package cluster

import (
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/internal/wire/link"
)

// TestOnlyNewsOfHealth: a repeated health report is not proposed again.
func TestOnlyNewsOfHealth(t *testing.T) {
	s := statetest.New(t)
	s.Node("n1", nil)
	s.Node("n2", nil)
	full := link.Health{Level: link.HealthUnhealthy, Reason: "disk: full"}
	s.Says("n1", full)
	s.M.View(func(v fsm.View) {
		if healthDiffers(v, "n1", &full) || !healthDiffers(v, "n1", &link.Health{}) || !healthDiffers(v, "n2", &link.Health{Level: link.HealthDegraded}) {
			t.Error("what is no news is proposed, or news are not")
		}
	})
}
