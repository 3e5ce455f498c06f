package profiles

import (
	"testing"
	"time"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/tree"
)

func TestBaseAndHold(t *testing.T) {
	for p, base := range map[gossip.Profile]gossip.Profile{
		gossip.LAN: gossip.LAN, gossip.Fast: gossip.Fast, gossip.WAN: gossip.WAN, gossip.Cloud: gossip.Cloud, gossip.Patient: gossip.Cloud,
		"": "", "unknown": "unknown",
	} {
		if got := Base(p); got != base {
			t.Errorf("the base of %q is %q, want %q", p, got, base)
		}
		if got, want := Hold(decide.TimesOf(p)), tree.DefaultHold(string(p)); got != want {
			t.Errorf("the hold of %q is %v, want %v", p, got, want)
		}
	}
}

func TestInheritedSilence(t *testing.T) {
	for leaderless, want := range map[time.Duration]time.Duration{
		-time.Second: 0, time.Second: time.Second, 2900 * time.Millisecond: 1900 * time.Millisecond, 10 * time.Second: 0,
	} {
		if got := InheritedSilence(decide.TimesOf(gossip.LAN), leaderless); got != want {
			t.Errorf("after %v without a leader, %v count as silence, want %v", leaderless, got, want)
		}
	}
}
