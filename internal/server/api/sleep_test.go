package api_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/internal/wire/nodereport"
	"github.com/selfware/selfware/tree"
)

// sleepyRelay reports the runs that list returns.
type sleepyRelay struct {
	fakeRelay
	list func() []nodereport.Sleep
}

func (r sleepyRelay) ListSleep() []nodereport.Sleep { return r.list() }

func TestStatusAsksTheNodesWhoIsAsleep(t *testing.T) {
	relay, _ := withRelay(t)
	var asleep atomic.Pointer[nodereport.Sleep]
	w := newWorld(t, 3, func(c *setup) {
		c.Relay = sleepyRelay{relay, func() []nodereport.Sleep { return []nodereport.Sleep{*cmp.Or(asleep.Load(), new(nodereport.Sleep))} }}
	})
	shop := statetest.Shop("asleep", "awake", "unknown")
	for i := range shop.Children {
		p := shop.Children[i].Program
		p.Idle, p.Ports = time.Minute, []tree.Port{{Name: "http", At: 8080 + i}}
	}
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: shop})
	w.start("shop/asleep", w.nodes[1], 11)
	w.start("shop/awake", w.nodes[1], 12)
	w.start("shop/unknown", w.nodes[2], 13)
	w.nodes[2].set(func() { w.nodes[2].down = true })
	asleep.Store(&nodereport.Sleep{Path: "shop/asleep", Epoch: uint64(w.epoch("shop/asleep")), AsleepSince: time.Now(), Wakes: 3})
	var got []string
	for _, c := range must(w.nodes[0].client(t).Tree(t.Context(), "shop"))(t).Children {
		status, _ := c.ShownStatus()
		got = append(got, fmt.Sprint(c.Path, " ", status, " ", c.PID, c.Wakes))
	}
	if want := []string{"shop/asleep asleep 0 3", "shop/awake running 12 0", "shop/unknown running 0 0"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if o := must(w.nodes[0].client(t).Problems(t.Context()))(t); !strings.Contains(o.Sentence, "1 is asleep") {
		t.Errorf("the summary is %q", o.Sentence)
	}
	wantPage(t, get(t, "GET", "http://"+w.nodes[0].addr+"/ui/", ""), 200, "running, 1 asleep")
	w.nodes[1].scrape("/metrics", `child_asleep{tree="shop",path="shop/asleep"} 1`, `child_wakes_total{tree="shop",path="shop/asleep"} 3`, `children_asleep{tree="shop"} 1`)
}
