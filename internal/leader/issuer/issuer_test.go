package issuer

import (
	"context"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/tree"
)

const (
	host     = "shop.example.com"
	lifetime = 90 * day
)

// world is a replicated state and a CA. Its values are not encrypted.
type world struct {
	*statetest.State
	mu      sync.Mutex
	changed chan struct{}
	// failure is what the CA answers, and window what it advises. orders has the times of all orders.
	failure error
	window  func(*x509.Certificate) Window
	orders  []time.Time
	// visits is what the nodes report. ordersByHost is orders for each host.
	visits       map[string]time.Duration
	ordersByHost map[string][]time.Time
	// stopLeader ends the current Run.
	stopLeader func()
}

func inWorld(t *testing.T, urls []string, test func(w *world)) {
	synctest.Test(t, func(t *testing.T) {
		w := &world{State: statetest.New(t), changed: make(chan struct{}), ordersByHost: make(map[string][]time.Time), stopLeader: func() {}}
		w.Apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: fsm.MaxLevel}})
		w.rotateKeys()
		w.applyURLs(urls...)
		w.electLeader()
		defer func() { w.stopLeader() }()
		test(w)
	})
}

func (w *world) applyURLs(urls ...string) {
	spec := statetest.Shop("web")
	spec.Children[0].Program.Ports = []tree.Port{{Name: "http", At: 8080}}
	spec.Children[0].Sites = []tree.Site{{Port: "http", URLs: urls}}
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: spec})
}

func (w *world) rotateKeys() {
	version := w.stateKey()
	w.must(fsm.Command{Type: fsm.TypeKeys, Keys: &fsm.KeysChange{From: version, Next: &fsm.Keys{Version: version + 1, State: version + 1}}})
}

func (w *world) must(cmd fsm.Command) {
	if _, err := w.Submit(context.Background(), cmd); err != nil {
		w.T.Fatal(err)
	}
}

// electLeader replaces the issuer with one that has only the replicated state.
func (w *world) electLeader() {
	w.stopLeader()
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		Run(ctx, Config{Cluster: w, Authority: w, RecentVisits: w.recentVisits, Logger: slog.New(slog.DiscardHandler)})
	})
	w.stopLeader = func() { cancel(); running.Wait() }
}

func (w *world) Leads() bool           { return true }
func (w *world) Machine() *fsm.Machine { return w.M }

func (w *world) Watch() <-chan struct{} {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.changed
}

func (w *world) Submit(ctx context.Context, cmd fsm.Command) (fsm.Result, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if ctx.Err() != nil {
		return fsm.Result{}, ctx.Err()
	}
	defer func() { close(w.changed); w.changed = make(chan struct{}) }()
	return fsm.Result{}, w.Try(cmd)
}

func (w *world) stateKey() (version uint64) {
	w.M.View(func(v fsm.View) { version = v.Keys().State })
	return version
}

func (w *world) SealValue(name string, value []byte) (fsm.Sealed, error) {
	return fsm.Sealed{Name: name, Key: w.stateKey(), Data: value}, nil
}

func (w *world) OpenValue(sealed fsm.Sealed) ([]byte, error) { return sealed.Data, nil }

func (w *world) Obtain(ctx context.Context, order Order) ([]byte, error) {
	w.mu.Lock()
	w.orders = append(w.orders, time.Now())
	w.ordersByHost[order.Host] = append(w.ordersByHost[order.Host], time.Now())
	failure := w.failure
	if strings.HasPrefix(order.Host, "typo") {
		failure = errors.New("no such host")
	}
	w.mu.Unlock()
	select {
	case <-time.After(10 * time.Second):
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if failure != nil {
		return nil, failure
	}
	template := &x509.Certificate{DNSNames: []string{order.Host}, NotBefore: time.Now(), NotAfter: time.Now().Add(lifetime)}
	return signCertificate(template, template, order.Key.Public(), order.Account)
}

func (w *world) RenewalWindow(_ context.Context, order Order) (Window, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.window == nil {
		return Window{}, false
	}
	return w.window(order.Replaces), true
}

func (w *world) change(do func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	do()
}

func (w *world) sites() (all fsm.Sites) {
	w.M.View(func(v fsm.View) { all = v.Sites() })
	return all
}

func (w *world) certificate(name string) fsm.Certificate { return new(w.sites()).Certificate(name) }

func (w *world) expectOrders(want int) {
	w.T.Helper()
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.orders) != want {
		w.T.Fatalf("%d orders, want %d: %v", len(w.orders), want, w.orders)
	}
}

func pass(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

// TestYearWithElectionsAndOutages checks P32. In each outage of the CA, leaders change faster than an order ends.
func TestYearWithElectionsAndOutages(t *testing.T) {
	inWorld(t, []string{"https://" + host}, func(w *world) {
		random := rand.New(rand.NewPCG(1, 2))
		pass(time.Minute)
		for began := time.Now(); time.Since(began) < 365*day; {
			pass(time.Until(time.Unix(w.certificate(host).RenewAt, 0)) - time.Minute)
			w.change(func() { w.failure = errors.New("the CA is down") })
			for range 200 {
				pass(time.Duration(random.IntN(20_000)) * time.Millisecond)
				w.electLeader()
			}
			pass(time.Duration(random.IntN(20*24)) * time.Hour)
			w.change(func() { w.failure = nil })
			before := w.certificate(host)
			if pass(day + time.Minute); time.Now().Unix() > before.NotAfter || w.certificate(host).NotAfter <= before.NotAfter {
				t.Fatalf("P32: a day after the CA is back, the certificate is not renewed: %+v", w.certificate(host).Error)
			}
		}
		w.stopLeader()
		for i := 4; i < len(w.orders); i++ {
			if w.orders[i].Sub(w.orders[i-1]) < time.Minute || w.orders[i].Sub(w.orders[i-4]) < time.Hour {
				t.Fatalf("P32: orders at %v", w.orders[i-4:i+1])
			}
		}
	})
}

func TestDelaysAfterFailures(t *testing.T) {
	inWorld(t, []string{"https://" + host}, func(w *world) {
		w.change(func() { w.failure = errors.New("no such host") })
		for i, delay := range []time.Duration{30 * time.Second, time.Minute, 5 * time.Minute, 15 * time.Minute, time.Hour} {
			pass(delay)
			w.expectOrders(i + 1)
		}
		if got := w.certificate(host).Error; got != "no such host" {
			t.Errorf("the stored error is %q", got)
		}
		w.change(func() { w.failure = &RefusedError{errors.New("too many"), time.Now().Add(2 * day)} })
		w.must(fsm.Command{Type: fsm.TypeSites, Sites: &fsm.SitesChange{Renew: host}})
		pass(2*day - time.Minute)
		w.expectOrders(6)
		w.change(func() { w.failure = nil })
		pass(2 * time.Minute)
		if c := w.certificate(host); c.Error != "" || c.Attempts != 0 || c.NotAfter == 0 {
			t.Errorf("after a success: %d attempts, error %q", c.Attempts, c.Error)
		}
	})
}

func TestRenewalFollowsAdviceOfCA(t *testing.T) {
	inWorld(t, []string{"https://" + host}, func(w *world) {
		random := rand.New(rand.NewPCG(1, 2))
		w.change(func() {
			w.window = func(c *x509.Certificate) Window {
				start := c.NotBefore.Add(20 * day)
				return Window{start, start.Add(10 * day), start.Add(time.Duration(random.Int64N(int64(10 * day))))}
			}
		})
		pass(time.Minute)
		first := w.certificate(host)
		pass(19 * day)
		if at := w.certificate(host).RenewAt; at != first.RenewAt || at > first.NotBefore+30*24*3600 {
			t.Errorf("the renewal was first planned for %d, and then for %d", first.RenewAt, at)
		}
		w.expectOrders(1)
		pass(12 * day)
		w.expectOrders(2)
		w.change(func() {
			w.window = func(c *x509.Certificate) Window { return Window{c.NotBefore, c.NotBefore, c.NotBefore} }
		})
		pass(adviceInterval + time.Minute) // the CA now wants every certificate replaced at once
		w.change(func() { w.window = nil })
		if count := len(w.orders); count < 3 || count > 9 {
			t.Errorf("%d orders", count)
		}
	})
}

func TestHostThatReturnsKeepsItsCertificate(t *testing.T) {
	inWorld(t, []string{"https://" + host}, func(w *world) {
		for _, url := range []string{"http://other.test", "https://" + host, "http://other.test"} {
			pass(day)
			w.applyURLs(url)
		}
		w.expectOrders(1)
		if pass(lifetime); len(w.sites().Certificates) > 0 {
			t.Error("an expired certificate without a host is still stored")
		}
	})
}

func TestManyHostsAreOrderedInTurn(t *testing.T) {
	var urls []string
	for i := range 2*MaxOrders + 1 {
		urls = append(urls, fmt.Sprintf("https://shop%d.example.com", i))
	}
	inWorld(t, urls, func(w *world) {
		pass(5 * time.Second)
		w.expectOrders(MaxOrders)
		pass(time.Minute)
		w.expectOrders(len(urls))
	})
}

func (w *world) verifyPrivately(name, certificateName string) error {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(w.sites().CA.Public))
	leaf, err := ParseLeaf(w.certificate(certificateName).Pair.Data)
	if err == nil {
		_, err = leaf.Verify(x509.VerifyOptions{DNSName: name, Roots: roots})
	}
	return err
}

func TestPrivateCA(t *testing.T) {
	inWorld(t, []string{"https://*.shop.localhost", "https://" + host}, func(w *world) {
		pass(time.Minute)
		first := w.sites()
		if err := w.verifyPrivately("a.shop.localhost", "*.shop.localhost"); err != nil || permitsAll(first.CA.Public, []string{host}) {
			t.Errorf("the CA's own names: %v; or it may sign for %s", err, host)
		}
		w.must(fsm.Command{Type: fsm.TypeSites, Sites: &fsm.SitesChange{Settings: &site.Settings{ACME: site.PrivateCA}}})
		pass(time.Minute)
		if err := errors.Join(w.verifyPrivately(host, host), w.verifyPrivately("a.shop.localhost", "*.shop.localhost")); err != nil {
			t.Errorf("with a public name: %v", err)
		}
		w.rotateKeys()
		pass(time.Minute)
		if err := w.verifyPrivately(host, host); err != nil || string(w.sites().CA.Private.Data) == string(first.CA.Private.Data) {
			t.Errorf("after a rotation: %v; or the CA has kept its key", err)
		}
		w.expectOrders(1)
	})
}

func TestRotationReplacesAccountAndCertificate(t *testing.T) {
	inWorld(t, []string{"https://" + host}, func(w *world) {
		pass(day)
		before := w.sites().Account.Public
		w.rotateKeys()
		pass(time.Minute)
		if w.expectOrders(2); w.sites().Account.Public == before {
			t.Error("the account is the same")
		}
	})
}

func TestACMEReportsRefusals(t *testing.T) {
	ca := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/problem+json")
		w.Header().Set("Retry-After", "7200")
		w.WriteHeader(http.StatusTooManyRequests)
		fmt.Fprint(w, `{"type": "urn:ietf:params:acme:error:rateLimited", "detail": "too many requests"}`)
	}))
	defer ca.Close()
	key, _ := newKey()
	root := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: ca.Certificate().Raw}))
	_, err := ACME{}.Obtain(t.Context(), Order{Directory: ca.URL, Settings: &site.Settings{ACMERoot: root}, Host: host, Account: key, Key: key})
	if refused, found := errors.AsType[*RefusedError](err); !found || time.Until(refused.RetryAt) < time.Hour || !strings.HasSuffix(err.Error(), "says: too many requests") {
		t.Fatalf("got %v", err)
	}
	if advice, shouldRetry := site.AdviceAfter(err.Error()); shouldRetry {
		t.Errorf("the advice for a rate limit is %q", advice)
	}
}

func TestNamesOfExamplesAreReserved(t *testing.T) {
	for name, want := range map[string]bool{host: true, "example.org": true, "a.invalid": true, "intranet": true, "myexample.com": false} {
		if isReserved(name) != want {
			t.Errorf("%s: want %v", name, want)
		}
	}
}
