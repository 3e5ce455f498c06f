package api

import (
	"fmt"
	"net/http/httptest"
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/access"
)

// TestFailuresAreForgotten: ten at once, then one in a second; and a network of IPv6 counts as one address.
func TestFailuresAreForgotten(t *testing.T) {
	var f failures
	now := time.Now()
	count := func(from string, at time.Duration) (n int) {
		for f.allow(netip.MustParseAddr(from), now.Add(at)) {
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
	var f failures
	now := time.Now()
	addr := netip.MustParseAddr("10.0.0.0")
	for range maxFailureFrom {
		f.allow(addr, now)
		addr = addr.Next()
	}
	refused := 0
	for range 2 * maxFailures {
		if !f.allow(addr, now) {
			refused++
		}
		addr = addr.Next()
	}
	if refused != maxFailures || len(f.paid) != maxFailureFrom+1 {
		t.Errorf("%d refused, %d remembered", refused, len(f.paid))
	}
	if later := now.Add(time.Hour); !f.allow(addr, later) || len(f.paid) != 1 {
		t.Errorf("%d remembered an hour later", len(f.paid))
	}
}

// TestStrangers: whoever would be turned away by a closed API is remembered, up to a limit, with what it
// changed last.
func TestStrangers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s strangers
		read, write := httptest.NewRequest("GET", "/v1/status", nil), httptest.NewRequest("PUT", "/v1/trees/shop", nil)
		from := func(i int) access.Caller {
			return access.Caller{Address: netip.MustParseAddr(fmt.Sprint("10.0.0.", i))}
		}
		s.note(read, access.Caller{Address: from(1).Address, Root: true})
		s.note(read, access.Caller{Address: from(1).Address, Account: "ann"})
		if len(s.all()) != 0 {
			t.Errorf("accounts of this machine are strangers: %+v", s.all())
		}
		for i := range maxStrangers {
			s.note(write, from(i))
			time.Sleep(time.Second)
		}
		s.note(read, from(0))
		time.Sleep(time.Second)
		s.note(read, from(maxStrangers))
		all := s.all()
		if len(all) != maxStrangers || all[0].From != "10.0.0.2" {
			t.Errorf("%d are remembered, first %+v", len(all), all[0])
		}
		if last := all[len(all)-2]; last.From != "10.0.0.0" || last.Changed != "PUT /v1/trees/shop" {
			t.Errorf("%+v", last)
		}
	})
}
