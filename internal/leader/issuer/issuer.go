package issuer

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/tree"
)

const (
	// MaxOrders is how many orders run at the same time.
	MaxOrders = 4
	// settleTime is how long the nodes get to receive a new host or a new account, before the CA sends them a challenge.
	settleTime = 2 * time.Second
	// retryTime is the pause after an error that is not the CA's.
	retryTime = 2 * time.Second
	// minPause limits how often changes of the state are looked at. maxPause limits the effect of a clock that is set.
	minPause = 100 * time.Millisecond
	maxPause = time.Hour
	// adviceInterval is how often the CA is asked when to renew a certificate.
	adviceInterval = 6 * time.Hour
)

// Cluster is the part of *cluster.Node that an Issuer uses.
type Cluster interface {
	Leads() bool
	Machine() *fsm.Machine
	Watch() <-chan struct{}
	Submit(context.Context, fsm.Command) (fsm.Result, error)
	SealValue(name string, value []byte) (fsm.Sealed, error)
	OpenValue(fsm.Sealed) ([]byte, error)
}

// Config is what Run needs. Every field is required.
type Config struct {
	Cluster Cluster
	// Authority is ACME, except in tests.
	Authority Authority
	// RecentVisits returns site.Report.Visits for all nodes together. It must not wait long for a node.
	RecentVisits func(context.Context) map[string]time.Duration
	// OnLoopback is as in site.Settings.IssuerFor.
	OnLoopback bool
	Logger     *slog.Logger
}

// issuer is the state of Run. Only the goroutine of Run uses its maps.
type issuer struct {
	Config
	tasks    sync.WaitGroup
	finished chan string          // the hosts whose task has ended
	busy     map[string]bool      // the hosts that have a task
	seen     map[string]time.Time // when this leader first saw a host together with the current account
	advised  map[string]time.Time // when the CA was last asked about a host
	ended    map[string]time.Time // when the last task of a host ended
	nextPoll time.Time            // when the nodes may be asked for visits again
	next     time.Time            // when step must run again
}

// clusterState is what one step reads from the replicated state.
type clusterState struct {
	fsm.Sites
	stateKey uint64
	hosts    []string              // that need a certificate from the cluster, sorted
	secrets  map[string]fsm.Sealed // the users' own certificates
	// hostsOfNames is fsm.View.HostsOfNames. Its values are among the hosts, and its keys are not.
	hostsOfNames map[string][]string
}

// Run keeps the certificates current until ctx ends.
func Run(ctx context.Context, cfg Config) {
	is := &issuer{
		Config: cfg, finished: make(chan string, MaxOrders),
		busy: make(map[string]bool), seen: make(map[string]time.Time), advised: make(map[string]time.Time), ended: make(map[string]time.Time),
	}
	defer is.tasks.Wait()
	for ctx.Err() == nil {
		changed := cfg.Cluster.Watch()
		is.step(ctx, time.Now())
		wait.Sleep(ctx, minPause)
		timer := time.NewTimer(time.Until(is.next))
		select {
		case host := <-is.finished:
			delete(is.busy, host)
			is.ended[host] = time.Now()
		case <-changed:
		case <-timer.C:
		case <-ctx.Done():
		}
		timer.Stop()
	}
}

func (is *issuer) wakeAt(at time.Time) {
	if at.Before(is.next) {
		is.next = at
	}
}

func (is *issuer) readState() (s clusterState) {
	s.secrets = make(map[string]fsm.Sealed)
	is.Cluster.Machine().View(func(v fsm.View) {
		s.Sites, s.stateKey, s.hostsOfNames = v.Sites(), v.Keys().State, v.HostsOfNames()
		for _, name := range site.CertificateNames(v.Routes()) {
			if site.IsSecret(name) {
				s.secrets[name], _ = v.Secret(name)
			} else if hosts, isPerName := s.hostsOfNames[name]; isPerName {
				s.hosts = append(s.hosts, hosts...)
			} else {
				s.hosts = append(s.hosts, name)
			}
		}
	})
	slices.Sort(s.hosts)
	return s
}

// step does what is due, and sets is.next.
func (is *issuer) step(ctx context.Context, now time.Time) {
	is.next = now.Add(maxPause)
	leads := is.Cluster.Leads() // first, because the state of a new leader is complete only from then on
	s := is.readState()
	if !leads {
		clear(is.seen)
		if len(s.hosts)+len(s.secrets) > 0 { // an election need not change the state
			is.wakeAt(now.Add(retryTime))
		}
		return
	}
	if s.stateKey == 0 { // the list of problems says that the cluster has no keys
		return
	}
	hasChanged, err := is.provideKeys(ctx, &s, now)
	if err == nil && !hasChanged {
		is.startDueTasks(ctx, &s, now)
		err = errors.Join(is.recordOwnCertificates(ctx, &s), is.removeUnused(ctx, &s, now), is.startEarlyOrders(ctx, &s, now))
	}
	if err != nil {
		is.Logger.Debug("cannot update the certificates yet", "why", err)
		is.wakeAt(now.Add(retryTime))
	}
}

func (is *issuer) submitChange(ctx context.Context, change fsm.SitesChange) error {
	r, err := is.Cluster.Submit(ctx, fsm.Command{Type: fsm.TypeSites, Sites: &change})
	if err != nil {
		return err
	}
	return r.Err
}

// provideKeys creates the account or the private CA if a host needs it, and reports whether it has changed the state.
func (is *issuer) provideKeys(ctx context.Context, s *clusterState, now time.Time) (hasChanged bool, err error) {
	private := slices.DeleteFunc(slices.Clone(s.hosts), func(host string) bool { return s.Settings.IssuerFor(host, is.OnLoopback) != site.PrivateCA })
	for i, host := range private { // one permission covers all names, so that no sign-up changes the CA
		if _, isOfName := s.hostsOfNames[site.WildcardOf(host)]; isOfName {
			private[i] = site.WildcardOf(host)
		}
	}
	var change fsm.SitesChange
	switch {
	case len(private) < len(s.hosts) && s.Account.Private.Key != s.stateKey:
		clear(is.seen)
		change.Account, err = newAccount(is.Cluster)
	case len(private) > 0 && (s.CA.Private.Key != s.stateKey || !permitsAll(s.CA.Public, private)):
		change.CA, err = newPrivateCA(is.Cluster, s.CA, s.stateKey, private, now)
	default:
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return true, is.submitChange(ctx, change)
}

// startDueTasks starts the orders that are due, and the questions about when to renew.
func (is *issuer) startDueTasks(ctx context.Context, s *clusterState, now time.Time) {
	isGone := func(host string, _ time.Time) bool { _, found := slices.BinarySearch(s.hosts, host); return !found }
	maps.DeleteFunc(is.seen, isGone)
	maps.DeleteFunc(is.advised, isGone)
	maps.DeleteFunc(is.ended, isGone)
	for _, host := range s.hosts {
		if is.seen[host].IsZero() {
			is.seen[host] = now
		}
		t := &task{issuer: is, state: s, stored: s.Certificate(host), authority: s.Settings.IssuerFor(host, is.OnLoopback)}
		due, adviceDue := dueAt(&t.stored, t.authority, s.stateKey), now.Add(maxPause)
		if settled := is.seen[host].Add(settleTime); t.authority != site.PrivateCA && due.Before(settled) {
			due = settled
		}
		if t.authority != site.PrivateCA && t.stored.Issuer == t.authority && t.stored.RenewAt > now.Unix() {
			adviceDue = is.advised[host].Add(adviceInterval)
		}
		switch {
		case is.busy[host] || len(is.busy) >= MaxOrders: // the end of a task causes another step
		case !due.After(now):
			delete(is.advised, host)
			is.startTask(ctx, host, t.orderCertificate)
		case !adviceDue.After(now):
			is.advised[host] = now
			is.startTask(ctx, host, t.followAdvice)
		default:
			is.wakeAt(due)
			is.wakeAt(adviceDue)
		}
	}
}

func (is *issuer) startTask(ctx context.Context, host string, do func(context.Context) error) {
	is.busy[host] = true
	is.tasks.Go(func() {
		if err := do(ctx); err != nil {
			is.Logger.Debug("cannot update a certificate yet", "host", host, "why", err)
			wait.Sleep(ctx, retryTime)
		}
		is.finished <- host
	})
}

// recordOwnCertificates stores when the users' own certificates expire, so that every node can warn without decrypting them.
func (is *issuer) recordOwnCertificates(ctx context.Context, s *clusterState) error {
	for _, name := range slices.Sorted(maps.Keys(s.secrets)) {
		secret, stored := s.secrets[name], s.Certificate(name)
		if stored.Pair.Version == secret.Version {
			continue
		}
		pair, err := is.Cluster.OpenValue(secret)
		if err != nil {
			return err
		}
		next := fsm.Certificate{Host: name, Version: stored.Version, Pair: fsm.Sealed{Version: secret.Version}}
		if leaf, err := ParseLeaf(pair); err != nil {
			next.Error = err.Error()
		} else {
			next.NotBefore, next.NotAfter = leaf.NotBefore.Unix(), leaf.NotAfter.Unix()
		}
		if err := is.submitChange(ctx, fsm.SitesChange{Put: &next}); err != nil {
			return err
		}
	}
	return nil
}

// removeUnused removes the records of hosts that no tree has any more.
func (is *issuer) removeUnused(ctx context.Context, s *clusterState, now time.Time) error {
	kept := 0
	for i := range s.Certificates {
		c := &s.Certificates[i]
		_, isHost := slices.BinarySearch(s.hosts, c.Host)
		if _, isSecret := s.secrets[c.Host]; isHost || isSecret || is.busy[c.Host] || s.standsInForNames(c, now) {
			continue
		}
		if !isExpendable(c, now) && kept < site.MaxHosts {
			kept++
		} else if err := is.submitChange(ctx, fsm.SitesChange{Remove: c.Host}); err != nil {
			return err
		}
	}
	return nil
}

// standsInForNames reports whether c is an earlier wildcard certificate, which serves the names that do not have their own yet.
func (s *clusterState) standsInForNames(c *fsm.Certificate, now time.Time) bool {
	lacksOwn := func(host string) bool { return len(s.Certificate(host).Pair.Data) == 0 }
	return len(c.Pair.Data) > 0 && now.Unix() < c.NotAfter && slices.ContainsFunc(s.hostsOfNames[c.Host], lacksOwn)
}

// updateCertificate changes the stored certificate of a host, even if an operator changes it at the same time.
func (is *issuer) updateCertificate(ctx context.Context, host string, change func(*fsm.Certificate)) (err error) {
	const maxTries = 3
	for range maxTries {
		var next fsm.Certificate
		is.Cluster.Machine().View(func(v fsm.View) { next = new(v.Sites()).Certificate(host) })
		change(&next)
		if err = is.submitChange(ctx, fsm.SitesChange{Put: &next}); !errors.Is(err, tree.ErrStale) {
			break
		}
	}
	return err
}
