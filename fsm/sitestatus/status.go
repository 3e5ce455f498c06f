package sitestatus

import (
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/site"
)

// Status describes one URL.
type Status struct {
	site.Route
	// Link is the address for a browser.
	Link string
	// IsDown is set if no instance of the child is ready. A redirect needs none.
	IsDown bool
	// Certificate is nil for a URL without HTTPS. If IsPerName is set, it is the certificate that needs attention first, or
	// nil while the pool is empty.
	Certificate *Certificate
	Traffic     site.Traffic
	// Names counts the names of the pool behind a Named URL. IsPerName is set if each of them has a certificate of its own.
	Names     int
	IsPerName bool
	// Pending has those certificates of names that do not exist yet, or whose last order has failed.
	Pending []*Certificate
}

// Certificate describes the certificate of a host. Times that are not known are zero.
type Certificate struct {
	// Host is the host of the URL, or of one of its names.
	Host string
	// Secret is set for the user's own certificate. Otherwise Issuer is site.PrivateCA or the URL of an ACME server, once
	// it has issued the certificate.
	Secret, Issuer         string
	NotBefore, NotAfter    time.Time
	RenewAt, NextAttemptAt time.Time
	// Error says why the last order has failed, or why the secret cannot be used.
	Error string
}

// List describes the URLs of one tree, or of all trees if treeName is empty. traffic is by site.URL.Key, and may be nil.
func List(v fsm.View, treeName string, traffic map[string]*site.Traffic) (all []Status) {
	stored, routes := v.Sites(), v.Routes()
	names, hostsOfNames := site.CertificateNames(routes), v.HostsOfNames()
	for _, r := range routes {
		if treeName != "" && r.Tree() != treeName {
			continue
		}
		_, serves := v.Tree(r.Tree()).ServingSince(r.Child())
		st := Status{Route: r, Link: stored.Settings.Link(r.URL), IsDown: !serves && r.RedirectTo == ""}
		if t := traffic[r.Key()]; t != nil {
			st.Traffic = *t
		}
		if pool, found := v.Tree(r.Tree()).Find(r.Child()); found && r.Named {
			st.Names = pool.Len()
			st.IsDown = st.IsDown && st.Names > 0
		}
		if hosts, isPerName := hostsOfNames[r.Host]; r.Secure && isPerName {
			st.addCertificatesOfNames(&stored, hosts)
		} else if r.Secure {
			st.Certificate = describeCertificate(r.Host, stored.Certificate(names[r.Host]))
		}
		all = append(all, st)
	}
	return all
}

// addCertificatesOfNames describes the certificates of the hosts below the wildcard of st.
func (st *Status) addCertificatesOfNames(stored *fsm.Sites, hosts []string) {
	st.IsPerName = true
	standIn := stored.Certificate(st.Host)
	for _, host := range hosts {
		own := stored.Certificate(host)
		if len(own.Pair.Data) == 0 && len(standIn.Pair.Data) > 0 {
			own.Issuer, own.NotBefore, own.NotAfter = standIn.Issuer, standIn.NotBefore, standIn.NotAfter
		}
		c := describeCertificate(host, own)
		if !c.Exists() || c.Error != "" {
			st.Pending = append(st.Pending, c)
		}
		if st.Certificate == nil || c.isMoreUrgentThan(st.Certificate) {
			st.Certificate = c
		}
	}
}

// isMoreUrgentThan puts failed orders first, and then the certificates that are missing or expire first.
func (c *Certificate) isMoreUrgentThan(other *Certificate) bool {
	if hasFailed := c.Error != ""; hasFailed != (other.Error != "") {
		return hasFailed
	}
	return c.NotAfter.Before(other.NotAfter)
}

func describeCertificate(host string, c fsm.Certificate) *Certificate {
	out := &Certificate{Host: host, Issuer: c.Issuer, NotBefore: timeOf(c.NotBefore), NotAfter: timeOf(c.NotAfter), RenewAt: timeOf(c.RenewAt), Error: c.Error}
	if site.IsSecret(c.Host) {
		out.Secret = c.Host
	}
	if c.Attempts > 0 {
		out.NextAttemptAt = timeOf(c.NextAttempt)
	}
	return out
}

func timeOf(unixSeconds int64) time.Time {
	if unixSeconds == 0 {
		return time.Time{}
	}
	return time.Unix(unixSeconds, 0).UTC()
}

// Exists reports whether there is a certificate, even if it has expired.
func (c *Certificate) Exists() bool { return !c.NotAfter.IsZero() }

// ExpiresWithin reports whether less than limit is left, and less than the fraction 1/divisor of the lifetime. The fraction
// matters for certificates that last only a few days.
func (c *Certificate) ExpiresWithin(now time.Time, limit time.Duration, divisor int) bool {
	return c.NotAfter.Sub(now) < min(limit, c.NotAfter.Sub(c.NotBefore)/time.Duration(divisor))
}

// SumTraffic adds up what the relays of several nodes have reported, by site.URL.Key.
func SumTraffic(reports ...[]site.Traffic) map[string]*site.Traffic {
	sums := make(map[string]*site.Traffic)
	for _, urls := range reports {
		for i := range urls {
			key := urls[i].Key
			if sums[key] == nil {
				sums[key] = &site.Traffic{Key: key, Tree: urls[i].Tree}
			}
			sums[key].Add(&urls[i])
		}
	}
	return sums
}
