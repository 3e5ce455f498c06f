package issuer

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/site"
)

// This file repeats a failed order early when its host has a visitor, because the name may have just moved to the nodes. Anybody
// can pose as a visitor, so early orders have their own limits, and never change the schedule of the other orders.

const (
	// earlyInterval is the shortest time between two early orders for a host. Together with the hourly order, that makes the 5
	// failures in an hour that Let's Encrypt allows.
	earlyInterval = 15 * time.Minute
	// frequentEarlyAttempts is the number of scheduled orders in about three days.
	frequentEarlyAttempts = 3 * 24
	// maxEarlyOrders limits the early orders of the cluster in any hour. It is a fifth of Let's Encrypt's limit for an account.
	maxEarlyOrders = 20
	// visitPollInterval is how often the nodes are asked for visits while a visitor could start an order.
	visitPollInterval = 2 * time.Second
)

// delayAfterEarlyOrder returns the time until the next early order for a host with this many failed scheduled orders. It grows
// because Let's Encrypt pauses a name after 1,152 failures in a row, which steady visitors would cause in ten days.
func delayAfterEarlyOrder(attempts int) time.Duration {
	if attempts > frequentEarlyAttempts {
		return day
	}
	return earlyInterval
}

// startEarlyOrders starts orders for hosts with visitors. It leaves one of the MaxOrders free for renewals.
func (is *issuer) startEarlyOrders(ctx context.Context, s *clusterState, now time.Time) error {
	waiting := is.listPossibleEarlyOrders(s, now)
	recent := slices.DeleteFunc(slices.Clone(s.EarlyOrders), func(at int64) bool { return now.Sub(time.Unix(at, 0)) >= time.Hour })
	switch {
	case len(waiting) == 0:
		return nil
	case len(recent) >= maxEarlyOrders:
		is.wakeAt(time.Unix(recent[0], 0).Add(time.Hour))
		return nil
	case now.Before(is.nextPoll):
		is.wakeAt(is.nextPoll)
		return nil
	}
	is.nextPoll = now.Add(visitPollInterval)
	is.wakeAt(is.nextPoll)
	ages := is.RecentVisits(ctx)
	for _, t := range waiting {
		host := t.stored.Host
		age, isVisited := ages[host]
		isNews := isVisited && now.Add(-age).After(is.ended[host]) // an earlier visitor may have been the CA itself
		if !isNews || len(recent) >= maxEarlyOrders || len(is.busy) >= MaxOrders-1 {
			continue
		}
		at := time.Now().Unix() + 1 // rounded up
		recent = append(recent, at)
		if err := is.submitChange(ctx, fsm.SitesChange{EarlyOrder: at}); err != nil {
			return err
		}
		is.startTask(ctx, host, t.orderCertificate)
	}
	return nil
}

// listPossibleEarlyOrders returns the orders that a visitor could start now. The host whose last early order is the oldest comes
// first, so that visits to some hosts cannot keep the others waiting.
func (is *issuer) listPossibleEarlyOrders(s *clusterState, now time.Time) (all []*task) {
	for _, host := range s.hosts {
		c, authority := s.Certificate(host), s.Settings.IssuerFor(host, is.OnLoopback)
		if c.Error == "" || c.NextAttempt <= now.Unix() || authority == site.PrivateCA || is.busy[host] {
			continue
		}
		from := c.NextEarlyOrder
		if c.Issuer == authority { // the host needs nothing before its certificate expires
			from = max(from, c.NotAfter)
		}
		if from > now.Unix() {
			is.wakeAt(time.Unix(from, 0))
		} else {
			all = append(all, &task{issuer: is, state: s, stored: c, authority: authority, isEarly: true})
		}
	}
	slices.SortStableFunc(all, func(a, b *task) int { return cmp.Compare(a.stored.NextEarlyOrder, b.stored.NextEarlyOrder) })
	return all
}
