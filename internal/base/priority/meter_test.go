package priority

import (
	"testing"
	"testing/synctest"
	"time"
)

// TestMeter does 100 pieces of work in simulated time.
func TestMeter(t *testing.T) {
	const ms = time.Millisecond
	raised.Store(true)
	defer raised.Store(false)
	for name, tt := range map[string]struct {
		load              float64
		work, pause, want time.Duration
		stopped           bool
	}{
		"an idle machine":       {load: 1, work: ms},
		"an overloaded machine": {load: 200, work: ms, want: 900 * ms},
		"occasional work":       {load: 200, work: ms, pause: 9 * ms},
		"a slow disk":           {load: 200, work: time.Second},
		"after the stop":        {load: 200, work: ms, stopped: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			stop, start := make(chan struct{}), time.Now()
			if tt.stopped {
				close(stop)
			}
			m := &Meter{load: func() float64 { return tt.load }, stop: stop, stepBegan: start}
			for range 100 {
				<-time.After(tt.pause)
				began := time.Now()
				<-time.After(tt.work)
				m.RestSince(began)
			}
			if got := time.Since(start) - 100*(tt.work+tt.pause); got != tt.want {
				t.Errorf("%s: rested for %v, want %v", name, got, tt.want)
			}
		})
	}
}
