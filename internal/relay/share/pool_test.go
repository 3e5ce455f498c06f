package share

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/seed"
)

type testUser struct {
	Claim
	stalled  time.Duration
	size     int
	hasEnded bool
}

func (u *testUser) StalledFor(time.Time) time.Duration { return u.stalled }
func (u *testUser) GiveWay(Blame)                      { u.hasEnded = true }

type testPool struct {
	Pool
	blames []Blame
}

func newTestPool(limit int) *testPool {
	p := new(testPool)
	p.Limit = limit
	p.OnLimit = func(b Blame) { p.blames = append(p.blames, b) }
	return p
}

// enter returns nil if the user is refused. The client 0 is a load balancer.
func (p *testPool) enter(site string, client int) *testUser {
	u, holder := &testUser{size: 1}, Holder{Site: site}
	if client > 0 {
		holder.Client = ClientOf(netip.AddrFrom4([4]byte{10, byte(client >> 16), byte(client >> 8), byte(client)}))
	}
	if _, ok := p.Admit(&u.Claim, u, holder); !ok {
		return nil
	}
	return u
}

func TestHeaviestHolderIsRefusedAndNamed(t *testing.T) {
	for name, c := range map[string]struct {
		first, step int
		isClient    bool
	}{"one address": {1, 0, true}, "many addresses": {1, 1, false}, "a load balancer": {0, 0, false}} {
		p := newTestPool(32)
		for i := range 33 {
			if isAdmitted := p.enter("slow", c.first+i*c.step) != nil; isAdmitted != (i < 32) {
				t.Fatalf("%s: claim %d: admitted is %v", name, i, isAdmitted)
			}
		}
		if len(p.blames) != 1 || p.blames[0].IsClient != c.isClient || p.enter("shop", c.first) == nil {
			t.Errorf("%s: another site is refused, or the blame is wrong: %+v", name, p.blames)
		}
		if c.isClient && p.enter("slow", 99) == nil {
			t.Errorf("%s: another visitor is refused", name)
		}
	}
}

func TestOnlyStalledClaimsOfTheHeaviestEnd(t *testing.T) {
	p := newTestPool(32)
	quiet, older, newer := p.enter("shop", 2), p.enter("shop", 1), p.enter("shop", 1)
	quiet.stalled, older.stalled, newer.stalled = time.Hour, time.Minute, time.Second
	for range 29 {
		p.enter("shop", 1)
	}
	if older.hasEnded || p.enter("shop", 3) == nil || !older.hasEnded || newer.hasEnded {
		t.Error("the oldest stalled claim must end when the pool is full, and not before")
	}
	for i := range 8 {
		if p.enter("shop", 10+i) == nil || quiet.hasEnded {
			t.Fatal("a client with one claim has had to give way")
		}
	}
}

// TestSmallSiteSurvivesAnyFlood lets sites hang one after another, with few clients and with many.
func TestSmallSiteSurvivesAnyFlood(t *testing.T) {
	random := rand.New(rand.NewPCG(seed.For(t), 0))
	p := newTestPool(2 * sampleSize)
	var small, all []*testUser
	for flood := range 10 {
		clients, stall := 1<<random.IntN(12), time.Duration(random.IntN(2))
		for range p.Limit {
			if u := p.enter(fmt.Sprint("slow", flood), random.IntN(clients)); u != nil {
				u.stalled = stall
				all = append(all, u)
			}
		}
		u := p.enter("shop", 1<<20+flood)
		if u == nil || len(p.claims) > WithReserve(p.Limit) {
			t.Fatalf("P33: flood %d: the small site got %v, and the pool has %d claims", flood, u, len(p.claims))
		}
		u.stalled = time.Hour
		small = append(small, u)
	}
	for i, u := range append(small, all...) {
		if i < len(small) && u.hasEnded {
			t.Errorf("claim %d of the small site has ended", i)
		}
		p.Release(&u.Claim)
	}
	if len(p.claims)+len(p.held.sites)+len(p.held.clients) > 0 {
		t.Errorf("an empty pool still has %+v", p.held)
	}
}

func TestShedGoesBySize(t *testing.T) {
	p := newTestPool(100)
	large := p.enter("blog", 1)
	large.size = 100
	for range 50 {
		p.enter("shop", 2)
	}
	sizeOf := func(u User) int { return u.(*testUser).size }
	if blame, _ := p.Shed(0.5, 0, sizeOf); blame.Site != "blog" || !large.hasEnded || len(p.claims) != 50 {
		t.Errorf("%+v gave way, and %d claims are left", blame, len(p.claims))
	}
	p.Shed(1, 40, sizeOf)
	if len(p.claims) != 40 {
		t.Errorf("%d claims are left, want the floor", len(p.claims))
	}
}

func TestNetworkOfIPv6IsOneClient(t *testing.T) {
	of := func(text string) netip.Prefix { return ClientOf(netip.MustParseAddr(text)) }
	if of("2001:db8::1") != of("2001:db8::f:2") || of("2001:db8::1") == of("2001:db8:0:1::1") || ClientOf(netip.Addr{}).IsValid() {
		t.Error("a client is not a /64")
	}
}
