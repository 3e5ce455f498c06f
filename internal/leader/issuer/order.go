package issuer

import (
	"context"
	"crypto"
	"crypto/x509"
	"errors"
	"fmt"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/tree/message"
)

const (
	orderTimeout   = 3 * time.Minute
	adviceTimeout  = 30 * time.Second
	maxErrorLength = 1500 // enough for the link that unpauses a long name
	maxChainLength = 32 << 10
)

// Order is a request for a certificate.
type Order struct {
	// Directory is the URL of the ACME server.
	Directory string
	Settings  *site.Settings
	Host      string
	// Account is the account's key, and Key is the new certificate's key.
	Account, Key crypto.Signer
	// EABKey is the key for Settings.EABKeyID.
	EABKey []byte
	// Replaces is the current certificate, or nil.
	Replaces *x509.Certificate
}

// Window is the period in which a CA wants a certificate to be renewed, and a random time within it.
type Window struct{ Start, End, Chosen time.Time }

// Authority talks to a CA.
type Authority interface {
	// Obtain returns a certificate chain in PEM format. Its error may be a *RefusedError.
	Obtain(context.Context, Order) ([]byte, error)
	// RenewalWindow asks when to renew Order.Replaces. It returns false if the CA does not say.
	RenewalWindow(context.Context, Order) (Window, bool)
}

// RefusedError is an error after which the CA wants no order before a certain time.
type RefusedError struct {
	error
	RetryAt time.Time
}

// task is the work on one certificate. It runs in its own goroutine.
type task struct {
	*issuer
	state     *clusterState
	stored    fsm.Certificate
	authority string // the result of site.Settings.IssuerFor
	isEarly   bool   // a visitor has started the order
}

// orderCertificate gets a new certificate, and stores it or the reason why there is none.
func (t *task) orderCertificate(ctx context.Context) error {
	order, err := t.prepareOrder()
	if err != nil {
		return err
	}
	begun := t.stored
	if t.isEarly {
		begun.NextEarlyOrder = time.Now().Add(delayAfterEarlyOrder(begun.Attempts)).Unix() + 1 // rounded up
	} else {
		recordAttempt(&begun, time.Now())
	}
	if err := t.submitChange(ctx, fsm.SitesChange{Put: &begun}); err != nil {
		return err
	}
	pair, leaf, failure := t.obtainPair(ctx, order)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if failure != nil {
		t.Logger.Warn("cannot get a certificate", "host", order.Host, "why", failure)
		return t.updateCertificate(ctx, order.Host, func(c *fsm.Certificate) { t.recordFailure(c, failure, time.Now()) })
	}
	sealed, err := t.Cluster.SealValue("certificate "+order.Host, pair)
	if err != nil {
		return err
	}
	return t.updateCertificate(ctx, order.Host, func(c *fsm.Certificate) {
		recordSuccess(c, t.authority, sealed, leaf, time.Now())
		if sealed.Key != t.state.stateKey { // the keys were replaced during the order
			c.RenewAt = 0
		}
	})
}

func (t *task) recordFailure(c *fsm.Certificate, failure error, now time.Time) {
	c.Error = message.Clip(failure.Error(), maxErrorLength)
	if refused, found := errors.AsType[*RefusedError](failure); found {
		c.NextAttempt = max(c.NextAttempt, min(refused.RetryAt.Unix()+1, now.Add(maxRetryAfter).Unix()))
		c.NextEarlyOrder = max(c.NextEarlyOrder, c.NextAttempt)
	}
}

// prepareOrder decrypts what an order needs. For the private CA, Order.Account is the key of that CA.
func (t *task) prepareOrder() (order Order, err error) {
	order = Order{Directory: t.authority, Settings: &t.state.Settings, Host: t.stored.Host}
	signer := t.state.Account
	if t.authority == site.PrivateCA {
		signer = t.state.CA
	}
	if order.Account, err = openKey(t.Cluster, signer); err != nil {
		return order, err
	}
	if order.Settings.EABKeyID != "" {
		if order.EABKey, err = t.Cluster.OpenValue(t.state.EABKey); err != nil {
			return order, err
		}
	}
	// A CA lets only the account that has ordered a certificate replace it, and the account changes with the state key.
	if t.stored.Issuer == t.authority && t.stored.Pair.Key == t.state.stateKey {
		pair, err := t.Cluster.OpenValue(t.stored.Pair)
		if err != nil {
			return order, err
		}
		order.Replaces, _ = ParseLeaf(pair) // it was checked before it was stored
	}
	order.Key, err = newKey()
	return order, err
}

func (t *task) obtainPair(ctx context.Context, order Order) (pair site.KeyPair, leaf *x509.Certificate, err error) {
	ctx, cancel := context.WithTimeout(ctx, orderTimeout)
	defer cancel()
	if t.stored.Attempts > 1 { // the CA may be refusing the order because of this
		order.Replaces = nil
	}
	var chain []byte
	if t.authority == site.PrivateCA {
		chain, err = signPrivately(t.state.CA.Public, order, time.Now())
	} else {
		chain, err = t.Authority.Obtain(ctx, order)
	}
	if err != nil {
		return nil, nil, err
	}
	if len(chain) > maxChainLength {
		return nil, nil, fmt.Errorf("the CA has sent a chain of %d bytes, and the limit is %d", len(chain), maxChainLength)
	}
	key, err := encodeKey(order.Key)
	if err != nil {
		return nil, nil, err
	}
	pair = append(key, chain...)
	if leaf, err = checkPair(pair, []string{order.Host}, time.Now()); err != nil {
		return nil, nil, fmt.Errorf("cannot use what the CA has sent: %w", err)
	}
	return pair, leaf, nil
}

// followAdvice moves the renewal into the window that the CA suggests (RFC 9773). A time within the window stays, because
// drawing a new time at each question would renew too early.
func (t *task) followAdvice(ctx context.Context) error {
	order, err := t.prepareOrder()
	if err != nil || order.Replaces == nil {
		return err
	}
	limited, cancel := context.WithTimeout(ctx, adviceTimeout)
	defer cancel()
	w, found := t.Authority.RenewalWindow(limited, order)
	latest := t.stored.NotAfter - (t.stored.NotAfter-t.stored.NotBefore)/10 // leaves time for failures, whatever the CA says
	if at := t.stored.RenewAt; !found || at >= min(w.Start.Unix(), latest) && at <= w.End.Unix() {
		return nil
	}
	next := t.stored
	next.RenewAt = min(w.Chosen.Unix(), latest)
	return t.submitChange(ctx, fsm.SitesChange{Put: &next})
}
