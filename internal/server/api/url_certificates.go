package api

import (
	"context"
	"crypto/subtle"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/leader/issuer"
	"github.com/selfware/selfware/tree"
)

// This file checks changes of the users' own certificates: whether clients will accept them, and whether the caller may make
// them.

// checkCertificatesOf refuses a file whose own certificates do not fit their hosts. It leaves the tree's current pairs of host
// and secret alone, so that an expired certificate blocks no deploy.
func (s *Server) checkCertificatesOf(file *tree.Spec) error {
	hosts, secrets := hostsBySecret(file.Routes()), make(map[string]fsm.Sealed)
	if len(hosts) == 0 {
		return nil
	}
	s.cluster.Machine().View(func(v fsm.View) {
		var current map[string][]string
		if t := v.Tree(file.Name); t != nil {
			current = hostsBySecret(t.Routes())
		}
		for name := range hosts {
			if sealed, exists := v.Secret(name); exists && !slices.Equal(hosts[name], current[name]) { // the state machine refuses a missing secret
				secrets[name] = sealed
			}
		}
	})
	for _, name := range sortedKeys(secrets) {
		pair, err := s.cluster.OpenValue(secrets[name])
		if err == nil {
			err = issuer.CheckFile(pair, hosts[name], s.openServedPairs(hosts[name]), time.Now())
		}
		if err != nil {
			return certificateRefusal(name, err)
		}
	}
	return nil
}

// checkNewCertificates checks the new values of the secrets that are certificates, or would be after a rollback.
func (s *Server) checkNewCertificates(ctx context.Context, values map[string][]byte) error {
	scope := requestInfoOf(ctx).rights.Tree
	if scope != "" { // a new leader may not have applied all earlier changes yet
		if err := s.cluster.Verify(ctx); err != nil {
			return err
		}
	}
	var all []site.Route
	s.cluster.Machine().View(func(v fsm.View) { all = routesWithRollbacks(v) })
	hosts := hostsBySecret(all)
	for _, name := range sortedKeys(values) {
		if len(hosts[name]) == 0 {
			continue
		}
		present := s.openServedPairs(hosts[name])
		// A pipeline may set all its secrets with each deploy.
		isUnchanged := len(present) == 1 && subtle.ConstantTimeCompare(present[0], values[name]) == 1
		if err := refuseSharedHosts(scope, hosts[name], all); scope != "" && !isUnchanged && err != nil {
			return err
		}
		if err := issuer.CheckFile(values[name], hosts[name], present, time.Now()); err != nil {
			return certificateRefusal(name, err)
		}
	}
	return nil
}

// openServedPairs decrypts the certificates with which the hosts are served now. An element is nil if a host has none.
func (s *Server) openServedPairs(hosts []string) (pairs []site.KeyPair) {
	served := make(map[string]fsm.Sealed)
	s.cluster.Machine().View(func(v fsm.View) {
		stored, names := v.Sites(), site.CertificateNames(v.Routes())
		for _, host := range hosts {
			sealed, isSecret := v.Secret(names[host])
			if !isSecret {
				sealed = stored.Certificate(host).Pair
			}
			served[names[host]] = sealed
		}
	})
	for _, sealed := range served {
		pair, _ := s.cluster.OpenValue(sealed) // what cannot be decrypted is not served
		pairs = append(pairs, pair)
	}
	return pairs
}

func certificateRefusal(secret string, why error) *apitype.Problem {
	return newProblem(http.StatusConflict, apitype.CodeRefused, fmt.Sprintf("cannot use the secret %s as a certificate: %v", secret, why))
}

func hostsBySecret(routes []site.Route) map[string][]string {
	hosts := make(map[string][]string)
	for _, r := range routes {
		if r.Secure && r.Secret != "" {
			hosts[r.Secret] = append(hosts[r.Secret], r.Host)
		}
	}
	return hosts
}

// hostsWithChangedSecret returns the hosts for which the next routes of a tree add, replace or remove the key certificate.
func hostsWithChangedSecret(current, next []site.Route) (hosts []string) {
	before, after := site.CertificateNames(current), site.CertificateNames(next)
	for _, host := range append(sortedKeys(before), sortedKeys(after)...) {
		if before[host] != after[host] && (site.IsSecret(before[host]) || site.IsSecret(after[host])) {
			hosts = append(hosts, host)
		}
	}
	return hosts
}

// refuseSharedHosts refuses a caller with rights for one tree a change of the hosts' certificates, if another tree has one of
// the hosts. A wildcard and a host below it share nothing, because each has its own certificate and gets its own requests.
func refuseSharedHosts(scope string, hosts []string, all []site.Route) error {
	for i := range all {
		if other := &all[i]; other.Tree() != scope && slices.Contains(hosts, other.Host) {
			return forbidden("this would change the certificate of %s, which another tree uses too. Your rights are for one tree: ask somebody who may apply all trees", other.Host)
		}
	}
	return nil
}

// checkDeletionKeepsCertificates keeps a caller with rights for one tree from deleting it while another tree uses its certificate.
func (s *Server) checkDeletionKeepsCertificates(ctx context.Context, cmd fsm.Command) error {
	rights := requestInfoOf(ctx).rights
	deletes := func(c fsm.Command) bool { return c.Type == fsm.TypeDeleteTree }
	if rights.Tree == "" || !deletes(cmd) && !slices.ContainsFunc(cmd.Batch, deletes) {
		return nil
	}
	if err := s.cluster.Verify(ctx); err != nil {
		return err
	}
	return s.checkURLRights(rights, &tree.Spec{Name: rights.Tree})
}
