package tree

import "testing"

// TestNeedsLevel checks the values that older nodes do not understand, although they know the key.
func TestNeedsLevel(t *testing.T) {
	for _, c := range []struct{ got, want Need }{
		{Exit("3").NeedsLevel(), Need{}},
		{Exit("SIGTERM").NeedsLevel(), Need{}},
		{ExitOOM.NeedsLevel(), Need{`"oom"`, 1}},
		{Program{StopSignal: "SIGRTMIN+3"}.NeedsLevel(), Need{`"SIGRTMIN+3"`, 1}},
		{Job{Schedule: "*/5 * * * *"}.NeedsLevel(), Need{}},
		{Job{Schedule: "*/60 * * * *"}.NeedsLevel(), Need{`the syntax of the schedule "*/60 * * * *"`, 2}},
	} {
		if c.got != c.want {
			t.Errorf("got %+v, want %+v", c.got, c.want)
		}
	}
}
