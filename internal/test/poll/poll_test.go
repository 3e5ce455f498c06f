package poll

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestTry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		Until(t, "one second", func() bool { return time.Since(began) >= time.Second })
		if took := time.Since(began); took > 1100*time.Millisecond {
			t.Errorf("a condition that held after 1 s was noticed after %v", took)
		}
		began = time.Now()
		missing := Try(func() string { return "a leader" })
		if took := time.Since(began); missing != "a leader" || took < limit() || took > limit()+time.Second {
			t.Errorf("Try returned %q after %v", missing, took)
		}
	})
}
