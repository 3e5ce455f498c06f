package api

import (
	"net/netip"
	"testing"
	"time"
)

// TestFailuresAreForgotten: ten at once, then one in a second; and a network of IPv6 counts as one address.
func TestFailuresAreForgotten(t *testing.T) {
	var f failureLimiter
	now := time.Now()
	count := func(from string, at time.Duration) (n int) {
		for f.allowFailure(netip.MustParseAddr(from), now.Add(at)) {
			n++
		}
		return n
	}
	for _, c := range []struct {
		from string
		at   time.Duration
		want int
	}{
		{"10.0.0.9", 0, 10}, {"10.0.0.9", time.Second, 1}, {"10.0.0.8", time.Second, 10}, {"10.0.0.9", time.Minute, 10},
		{"2001:db8::1", 0, 10}, {"2001:db8::2", 0, 0}, {"2001:db8:0:1::1", 0, 10},
	} {
		if got := count(c.from, c.at); got != c.want {
			t.Errorf("%s after %v: %d", c.from, c.at, got)
		}
	}
}

// TestAddressesOfFailuresAreBounded: beyond the limit all others count as one address, until some are forgotten.
func TestAddressesOfFailuresAreBounded(t *testing.T) {
	var f failureLimiter
	now := time.Now()
	addr := netip.MustParseAddr("10.0.0.0")
	for range maxFailureAddresses {
		f.allowFailure(addr, now)
		addr = addr.Next()
	}
	refused := 0
	for range 2 * maxFailures {
		if !f.allowFailure(addr, now) {
			refused++
		}
		addr = addr.Next()
	}
	if refused != maxFailures || len(f.clearsAt) != maxFailureAddresses+1 {
		t.Errorf("%d refused, %d remembered", refused, len(f.clearsAt))
	}
	if later := now.Add(time.Hour); !f.allowFailure(addr, later) || len(f.clearsAt) != 1 {
		t.Errorf("%d remembered an hour later", len(f.clearsAt))
	}
}
