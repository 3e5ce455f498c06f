package tree

import (
	"testing"
	"time"
)

func TestNodeWithoutRestartsLeftWaitsUntilEarlierRestartsExpire(t *testing.T) {
	b := LocalBudget{Left: 0, Share: 2, Period: time.Minute, Used: 4}
	_, _, wait := b.Next(nil, 0, 20*time.Second)
	if want := 40*time.Second + 1; wait != want {
		t.Errorf("the node waits for %v, want %v", wait, want)
	}
	if _, _, wait := b.Next(nil, 0, time.Minute+1); wait != 0 {
		t.Errorf("after a whole period, the node waits for %v", wait)
	}
}
