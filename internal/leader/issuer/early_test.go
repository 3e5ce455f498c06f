package issuer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/mholt/acmez/v3/acme"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/site"
)

func (w *world) recentVisits(context.Context) map[string]time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.visits
}

func TestVisitorStartsOrder(t *testing.T) {
	inWorld(t, []string{"https://" + host}, func(w *world) {
		w.change(func() { w.failure = errors.New("no such host") })
		pass(30 * time.Minute)
		w.change(func() { w.failure, w.visits = nil, map[string]time.Duration{host: 20 * time.Minute} })
		pass(time.Minute)
		w.expectOrders(4) // an order has failed since that visit
		w.change(func() { w.visits = map[string]time.Duration{host: 0} })
		pass(visitPollInterval + minPause)
		w.expectOrders(5)
		pass(day)
		w.expectOrders(5)
	})
}

func TestVisitorsRespectRefusalsAndValidCertificates(t *testing.T) {
	inWorld(t, []string{"https://" + host}, func(w *world) {
		w.change(func() {
			w.failure, w.visits = &RefusedError{errors.New("too many"), time.Now().Add(day)}, map[string]time.Duration{host: 0}
		})
		pass(day - time.Minute)
		w.expectOrders(1)
		w.change(func() { w.failure = nil })
		pass(time.Hour)
		w.change(func() { w.failure = errors.New("the CA is down") })
		w.must(fsm.Command{Type: fsm.TypeSites, Sites: &fsm.SitesChange{Renew: host}})
		pass(time.Hour)
		w.expectOrders(2 + 4)
	})
}

func TestVisitorsStartOneOrderADayAfterThreeDays(t *testing.T) {
	inWorld(t, []string{"https://" + host}, func(w *world) {
		w.change(func() { w.failure, w.visits = errors.New("no such host"), map[string]time.Duration{host: 0} })
		pass(4 * day)
		w.change(func() { clear(w.ordersByHost) })
		pass(day)
		w.stopLeader()
		if got := len(w.ordersByHost[host]); got != 24+1 {
			w.T.Errorf("the fifth day had %d orders, want 24 scheduled orders and 1 early order", got)
		}
	})
}

func TestPausedNameKeepsItsLink(t *testing.T) {
	inWorld(t, []string{"https://" + host}, func(w *world) {
		link := "https://ca.example/unpause?jwt=" + strings.Repeat("x", 800)
		paused := acme.Problem{Type: acme.ProblemTypeRateLimited, Detail: "visit " + link}
		w.change(func() { w.failure = explainFailure(paused, time.Time{}) })
		pass(time.Minute)
		stored := w.certificate(host).Error
		if advice, _ := site.AdviceAfter(stored); !strings.HasSuffix(stored, link) || !strings.Contains(advice, "link") {
			w.T.Errorf("the error is %q, and the advice is %q", stored, advice)
		}
	})
}

// TestVisitorsCannotUseUpTheQuota checks P32 while visitors ask for hosts that the CA cannot validate, and the leader changes.
func TestVisitorsCannotUseUpTheQuota(t *testing.T) {
	for _, count := range []int{1, maxEarlyOrders + 5} {
		urls, visits := []string{"https://" + host}, make(map[string]time.Duration)
		for i := range count {
			name := fmt.Sprintf("typo%d.example.com", i)
			urls, visits[name] = append(urls, "https://"+name), 0
		}
		inWorld(t, urls, func(w *world) {
			pass(30 * time.Minute)
			renewed := w.certificate(host)
			for _, c := range w.sites().Certificates { // from here on, only visitors cause orders for the other hosts
				c.RenewAt, c.NextAttempt = time.Now().Add(5*time.Second).Unix(), 0
				if c.Host != host {
					c.NextAttempt = time.Now().Add(day).Unix()
				}
				w.must(fsm.Command{Type: fsm.TypeSites, Sites: &fsm.SitesChange{Put: &c}})
			}
			w.change(func() { w.visits = visits; clear(w.ordersByHost) })
			pass(16 * time.Second)
			if w.certificate(host).NotAfter == renewed.NotAfter {
				w.T.Error("P32: visitors have delayed a renewal")
			}
			for range 400 {
				pass(27 * time.Second)
				w.electLeader()
			}
			w.stopLeader()
			var all []time.Time
			for name := range visits {
				w.expectRate(w.ordersByHost[name], 1, 15*time.Minute)
				all = append(all, w.ordersByHost[name]...)
			}
			w.expectRate(all, 20, time.Hour)
		})
	}
}

// expectRate checks that there are several orders, but at most limit in any period.
func (w *world) expectRate(orders []time.Time, limit int, period time.Duration) {
	w.T.Helper()
	if len(orders) < 2 {
		w.T.Fatalf("visitors have started only %d orders", len(orders))
	}
	slices.SortFunc(orders, time.Time.Compare)
	for i := limit; i < len(orders); i++ {
		if took := orders[i].Sub(orders[i-limit]); took < period {
			w.T.Fatalf("P32: visitors have started %d orders in %v", limit+1, took)
		}
	}
}
