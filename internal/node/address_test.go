package node

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/internal/wire/link"
)

func TestStillAt(t *testing.T) {
	for _, tt := range []struct {
		s    Settings
		host string
		want bool
	}{
		{Settings{Bind: "127.0.0.1", Advertise: "localhost"}, "127.0.0.1", true},
		{Settings{Bind: "127.0.0.1", Advertise: "localhost"}, "192.0.2.7", false},
		{Settings{Bind: "0.0.0.0", Advertise: "192.0.2.7"}, "192.0.2.7", true},
		{Settings{Bind: "192.0.2.7"}, "192.0.2.7", true},
		{Settings{Bind: "127.0.0.1", Advertise: "no-such-name.invalid"}, "192.0.2.7", true},
	} {
		if tt.s.isStillReachableAt(tt.host) != tt.want {
			t.Errorf("bound to %s, advertising %q: still at %s: %v", tt.s.Bind, tt.s.Advertise, tt.host, !tt.want)
		}
	}
}

// TestANodeThatHasMovedStartsAgain, once its address is certainly gone, and not if it has no keeper.
func TestANodeThatHasMovedStartsAgain(t *testing.T) {
	for _, keeper := range []*runner.Keeper{nil, new(runner.Keeper)} {
		synctest.Test(t, func(t *testing.T) {
			n := &Node{settings: Settings{Bind: "127.0.0.1"}, self: link.Node{Address: "192.0.2.7:7401"}, keeper: keeper}
			began := time.Now()
			err := make(chan error, 1)
			go func() { err <- n.watchAddress(t.Context()) }()
			select {
			case why := <-err:
				if keeper == nil || why == nil || time.Since(began) != 2*addressCheckInterval {
					t.Errorf("after %v: %v (a keeper: %v)", time.Since(began), why, keeper != nil)
				}
			case <-time.After(time.Hour):
				if keeper != nil {
					t.Error("it stays at an address that it does not have")
				}
			}
		})
	}
}
