package api

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/problems/grantterms"
	"github.com/selfware/selfware/internal/server/web"
)

// This file writes the refusals that propose an `access add`. Each command keeps the limits of the caller's grant. The
// leader looks that grant up, because another node may have no copy of the state, or may not know yet of a revocation.

const (
	// headerGrant has the callerGrant in the answer to GET /v1/login, as JSON.
	headerGrant = "X-Selfware-Grant"
	// grantQueryTimeout limits how long a refusal waits for the leader's answer.
	grantQueryTimeout = 2 * time.Second
	// credentialLocation is the Location of the Mistake whose Hint is the command that replaces the caller's credential.
	credentialLocation = "header.Authorization"
)

// callerGrant is the grant that belongs to a caller, even if it has expired. It is zero if the caller has none.
type callerGrant struct {
	Name       string
	Terms      grantterms.Terms
	HasExpired bool
	// IsForeign is true if the grant only has the same name as the caller's local account. Terms is then zero.
	IsForeign bool
}

// findCallerGrant looks in this node's replica for the grant of a caller that has a credential or a local account.
func (a *admission) findCallerGrant(c access.Caller) callerGrant {
	var grants []access.Grant
	a.cluster.Machine().View(func(v fsm.View) { grants = v.Access().Grants })
	i := slices.IndexFunc(grants, func(g access.Grant) bool {
		if c.Credential != nil {
			return access.Same(g.Hash, c.Credential)
		}
		return !c.Passed && g.Name == c.Account
	})
	switch {
	case i < 0:
		return callerGrant{}
	case c.Credential == nil && !grants[i].Local:
		return callerGrant{Name: grants[i].Name, IsForeign: true}
	}
	return callerGrant{Name: grants[i].Name, Terms: grantterms.Of(grants[i]), HasExpired: grants[i].Ended(a.lastKnownClusterTime())}
}

// fetchCallerGrant returns the grant of the caller of ctx. ok is false if the leader cannot be asked.
func (a *admission) fetchCallerGrant(ctx context.Context) (g callerGrant, ok bool) {
	if a.cluster.Leads() {
		return a.findCallerGrant(callerOf(ctx)), true
	}
	ctx, cancel := context.WithTimeout(ctx, grantQueryTimeout)
	defer cancel()
	release, err := acquireSlot(ctx, a.rightsQueries)
	if err != nil {
		return g, false
	}
	defer release()
	_, header, err := a.fetchLoginFromLeader(ctx)
	if err != nil {
		return g, false
	}
	err = json.Unmarshal([]byte(header.Get(headerGrant)), &g)
	return g, err == nil
}

// refuseRole returns the answer to a caller whose role is too low for a route.
func (a *admission) refuseRole(ctx context.Context, rights access.Rights, need routeRule) *apitype.Problem {
	if rights.Name == localClient {
		return forbidden("this requires the role %[1]s, but over TCP even root has only the role view, because a proxy could be passing on anybody's request: "+
			"on this node's machine, use its unix socket, with `selfware-node --data %[2]s` instead of --api and SELFWARE_API, or with `curl --unix-socket %[3]s`; "+
			"or send a token from `selfware-node access add NAME --role %[1]s --print`", need.role, filepath.Dir(a.socket), a.socket)
	}
	return forbidden("%s has the role %s here, but this requires %s: run the command as root on a node, without --api, or %s",
		rights.Name, rights.Role, need.role, a.adviseHigherRole(ctx, rights, need))
}

func (a *admission) adviseHigherRole(ctx context.Context, rights access.Rights, need routeRule) string {
	c := callerOf(ctx)
	switch {
	case need.wholeCluster && rights.Tree != "":
		return "ask an admin to do it; it is about the whole cluster, and your rights are for one tree"
	case c.Credential == nil && c.Account == "":
		return "ask an admin for a token or a login, because an address can have only the role view"
	}
	g, isKnown := a.fetchCallerGrant(ctx)
	if !isKnown && a.hasReplica() { // the replica has just admitted the caller
		g, isKnown = a.findCallerGrant(c), true
	}
	switch {
	case g.IsForeign:
		return "use a token or a login that has that role"
	case !isKnown, g.Name == "" && rights.Granted:
		return "ask an admin for that role, with the limits that `selfware-node access list` shows for you"
	case g.Name == "":
		g.Terms.Local = true
	}
	g.Terms.Role = need.role.String()
	return adviseGrant(rights.Name, g.Terms)
}

// adviseGrant returns the advice to ask for access with other terms.
func adviseGrant(name string, terms grantterms.Terms) string {
	advice := "ask an admin to run `" + terms.Command(name) + "`"
	if terms.NeedsUser() {
		advice += ", where USER is the user that the tree's programs run as"
	}
	switch {
	case terms.Print:
		advice += "; the token that it prints replaces yours"
	case !terms.Local:
		advice += "; then log in again"
	}
	return advice
}

// refuseExpiredCredential returns the answer to a credential that gives no rights. Only the holder of a grant that still
// exists learns its name and its limits.
func (a *admission) refuseExpiredCredential(ctx context.Context) *apitype.Problem {
	g, _ := a.fetchCallerGrant(ctx)
	if !g.HasExpired {
		return newProblem(http.StatusUnauthorized, apitype.CodeUnauthorized,
			"this credential is not known here, or has expired: ask an admin for a new one with the same limits")
	}
	return g.adviseRenewal(http.StatusUnauthorized, apitype.CodeUnauthorized, "the credential of "+g.Name+" has expired")
}

// refuseClearCredential returns the answer to a valid credential that was sent without encryption.
func (a *admission) refuseClearCredential(ctx context.Context) *apitype.Problem {
	const why = "the credential was sent without encryption instead of https://, so others may have read it"
	g, _ := a.fetchCallerGrant(ctx)
	if g.Name == "" {
		return newProblem(http.StatusUnauthorized, apitype.CodeUnauthorized, why+": ask an admin for a new one with the same limits")
	}
	return g.adviseRenewal(http.StatusUnauthorized, apitype.CodeUnauthorized, why)
}

// refuseLoginToken returns the answer to a login token that cannot be used. invitation is its hash.
func refuseLoginToken(grants []access.Grant, invitation []byte) *apitype.Problem {
	why := fmt.Sprintf("this login token is not valid: it can be used once, within %v", invitationLifetime)
	i := slices.IndexFunc(grants, func(g access.Grant) bool { return access.Same(g.Invitation, invitation) })
	if i < 0 {
		return forbidden("%s; ask an admin for a new token with the same limits", why)
	}
	return callerGrant{Name: grants[i].Name, Terms: grantterms.Of(grants[i])}.adviseRenewal(http.StatusForbidden, apitype.CodeForbidden, why)
}

// adviseRenewal returns a problem with the command that replaces the grant by an equal grant. The command line and the
// dashboard take that command from Errors.
func (g callerGrant) adviseRenewal(status int, code, why string) *apitype.Problem {
	command := g.Terms.Command(g.Name)
	p := newProblem(status, code, why+"; to replace it, ask an admin to run `"+command+"`")
	p.Errors = []apitype.Mistake{{Message: why, Location: credentialLocation, Hint: command}}
	return p
}

// moreRightsPage returns the login page for a viewer, who may already have a grant with the role view.
func (s *Server) moreRightsPage(r *http.Request, rights access.Rights) web.Refusal {
	page := s.loginRequiredPage(r, &apitype.Problem{Status: http.StatusOK})
	if rights.Name == localClient {
		page.Text = "Over TCP, even root has only the role view. On this node's machine, `selfware-node dashboard` serves the pages with root's rights and needs no login."
	}
	if !rights.Granted {
		return page
	}
	if g, _ := s.admission.fetchCallerGrant(r.Context()); g.Name != "" {
		g.Terms.Role = max(rights.Role, access.Operate).String()
		page.Steps[0].Command = g.Terms.Command(g.Name)
	}
	return page
}
