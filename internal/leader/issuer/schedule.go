package issuer

import (
	"crypto/x509"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/site"
)

// This file decides when a certificate is ordered. Let's Encrypt allows 5 failed validations of a name in an hour.

const (
	day = 24 * time.Hour
	// hourlyAttempts is about a week.
	hourlyAttempts = 7 * 24
	// maxRetryAfter limits how long a CA can postpone the next order.
	maxRetryAfter = 7 * day
)

// delayAfter returns the time between the order with this number, counted from 1, and the next order.
func delayAfter(attempt int) time.Duration {
	switch first := [...]time.Duration{time.Minute, 5 * time.Minute, 15 * time.Minute}; {
	case attempt <= len(first):
		return first[attempt-1]
	case attempt <= hourlyAttempts:
		return time.Hour
	}
	return day
}

// dueAt returns when the next order for a certificate should begin. stateKey is the version of the cluster's state key.
func dueAt(c *fsm.Certificate, issuer string, stateKey uint64) time.Time {
	if len(c.Pair.Data) == 0 || c.Issuer != issuer || c.Pair.Key != stateKey {
		return time.Unix(c.NextAttempt, 0)
	}
	return time.Unix(max(c.RenewAt, c.NextAttempt), 0)
}

// recordAttempt records that an order begins now.
func recordAttempt(c *fsm.Certificate, now time.Time) {
	c.Attempts++
	c.NextAttempt = now.Add(delayAfter(c.Attempts)).Unix() + 1 // rounded up
}

// recordSuccess records a new certificate, which is renewed after two thirds of its lifetime. The next order must wait a
// little in any case, so that a CA which suggests renewing at once causes no loop.
func recordSuccess(c *fsm.Certificate, issuer string, pair fsm.Sealed, leaf *x509.Certificate, now time.Time) {
	lifetime := leaf.NotAfter.Sub(leaf.NotBefore)
	*c = fsm.Certificate{
		Host: c.Host, Version: c.Version, Pair: pair, Issuer: issuer,
		NotBefore: leaf.NotBefore.Unix(), NotAfter: leaf.NotAfter.Unix(), RenewAt: leaf.NotAfter.Add(-lifetime / 3).Unix(),
	}
	if issuer != site.PrivateCA {
		c.NextAttempt = now.Add(min(time.Hour, lifetime.Abs()/3)).Unix() + 1
	}
}

// isExpendable reports whether the record of a host that no tree has any more can be removed. Until then, a tree that is
// deleted and applied again causes no new order.
func isExpendable(c *fsm.Certificate, now time.Time) bool {
	until := c.NextAttempt + int64(time.Hour.Seconds())
	if !site.IsSecret(c.Pair.Name) { // a copy of the user's own certificate saves no order
		until = max(until, c.NotAfter)
	}
	return site.IsSecret(c.Host) || c.Issuer == site.PrivateCA || now.Unix() > until
}
