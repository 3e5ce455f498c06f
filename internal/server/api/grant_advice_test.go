package api_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/server/api"
)

// worldWithNonVoter is closed. Its nodes are the leader, a follower, and a node without a replica.
func worldWithNonVoter(t *testing.T) *world {
	w := closedWorld(t, 3, func(c *setup) {
		all := c.Peers
		c.Peers = func() []api.RaftServer {
			return slices.DeleteFunc(all(), func(s api.RaftServer) bool { return s.ID == "NODE3ID" })
		}
		c.HasKeys = func() bool { return true }
	})
	w.holdBack(w.nodes[2])
	return w
}

// after returns the cluster time that is a duration after the next log entry.
func (w *world) after(d time.Duration) time.Duration {
	return time.Duration(w.lastIndex()+1)*time.Second + d
}

func (w *world) passSeconds(count int) {
	for range count {
		w.must(fsm.Command{Type: fsm.TypeChecksum})
	}
}

// wantAdvice sends a request through each node. The refusal must have the command, or none if it is empty.
func (w *world) wantAdvice(credential, method, path string, status int, command string) {
	w.t.Helper()
	for _, m := range w.nodes {
		code, body := m.tls(w.t)(method, path, "", bearer(credential))
		var p apitype.Problem
		if err := json.Unmarshal([]byte(body), &p); err != nil {
			w.t.Fatal(body)
		}
		_, got, _ := strings.Cut(p.Detail, "`selfware-node access add ")
		got, _, _ = strings.Cut(got, "`")
		if code != status || got != command {
			w.t.Errorf("%s %s on %s: got %d %q, want %d and %q", method, path, m.self.Name, code, p.Detail, status, command)
		}
		if command == "" && status == 401 && strings.Contains(body, "shop") {
			w.t.Errorf("%s learns of a grant on %s: %s", credential, m.self.Name, body)
		}
	}
}

// withoutSpans joins the words of the commands on a page.
var withoutSpans = strings.NewReplacer("<span>", "", "</span>", "")

func TestAdviceForAHigherRoleKeepsTheLimits(t *testing.T) {
	w := worldWithNonVoter(t)
	w.grant(access.Grant{Name: "ci", Role: access.View, Tree: "shop", Until: w.after(90 * 24 * time.Hour)})
	w.wantAdvice("ci", "GET", "/v1/trees/shop/spec", 403, "ci --role operate --tree shop --for 90d --print")
	w.wantAdvice("ci", "PUT", "/v1/trees/shop", 403, "ci --role admin --tree shop --as USER --for 90d --print")
	w.wantAdvice("ci", "POST", "/v1/rotate", 403, "") // no role for one tree is enough
	w.grant(access.Grant{Name: "-ann", Role: access.Operate, Tree: "shop", As: "www", Idle: time.Hour})
	w.wantAdvice("-ann", "PUT", "/v1/trees/shop", 403, "--role admin --tree shop --as www -- -ann")
	_, page := w.nodes[1].tls(t)("GET", "/ui/login", "", w.grant(access.Grant{Name: "bob", Role: access.View, Tree: "shop", Idle: time.Hour}))
	wantWords(t, withoutSpans.Replace(page), "access add bob --role operate --tree shop</code>")
}

func TestAnAddressIsNotAdvisedAHigherRole(t *testing.T) {
	w := closedWorld(t, 1)
	w.must(fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Put: &access.Grant{Name: "mon", Role: access.View, From: "127.0.0.1"}}})
	if code, body := w.nodes[0].tls(t)("POST", "/v1/stop", `{"path":"shop"}`); code != 403 || strings.Contains(body, "access add") {
		t.Errorf("%d %s", code, body)
	}
}

func TestOnlyTheHolderOfAnExpiredGrantLearnsItsLimits(t *testing.T) {
	const renewal = "ci --role admin --tree shop --as www --url '*.shop.test' --for 2s --print"
	w := worldWithNonVoter(t)
	w.grant(access.Grant{Name: "ci", Role: access.Admin, Tree: "shop", As: "www", Hosts: []string{"*.shop.test"}, Until: w.after(2 * time.Second)})
	w.passSeconds(3)
	w.wantAdvice("ci", "GET", "/v1/status", 401, renewal)
	w.wantAdvice("guess", "GET", "/v1/status", 401, "")
	_, page := w.nodes[1].tls(t)("GET", "/ui/", "", bearer("ci"))
	page = withoutSpans.Replace(page)
	if !strings.Contains(page, "access add ci --role admin --tree shop --as www") || strings.Contains(page, "access add NAME") {
		t.Errorf("the dashboard shows %s", page)
	}
	w.holdBack(w.nodes[1])                                                               // it does not learn of the revocation
	w.commit(fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Remove: "ci"}}) // the result is that of the node without a replica
	w.wantAdvice("ci", "GET", "/v1/status", 401, "")
}

func TestAdviceRenewsALoginAsALogin(t *testing.T) {
	w := worldWithNonVoter(t)
	for _, name := range []string{"ann", "bob"} {
		g := access.Grant{Name: name, Role: access.View, Tree: "shop", Invitation: access.Hash(name), Invited: w.after(time.Hour), Until: w.after(5 * time.Second)}
		w.must(fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Put: &g}})
	}
	w.must(fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Accept: access.Hash("ann"), Hash: access.Hash("mine")}})
	w.passSeconds(5)
	w.wantAdvice("mine", "GET", "/v1/status", 401, "ann --role view --tree shop --for 5s")
	_, body := w.nodes[1].tls(t)("POST", "/v1/login", fmt.Sprintf(`{"invitation":"bob","hash":"%x"}`, access.Hash("late")))
	wantWords(t, body, "`selfware-node access add bob --role view --tree shop --for 5s`")
}

func TestAdviceForACredentialInClearKeepsTheLimits(t *testing.T) {
	w := closedWorld(t, 2)
	ci := w.grant(access.Grant{Name: "ci", Role: access.View, Tree: "shop"})
	wantWords(t, read(t, get(t, "GET", w.nodes[1].web.URL+"/v1/status", "", ci)), "`selfware-node access add ci --role view --tree shop --print`")
}

func TestGrantThatLeavesOutALimitIsRefused(t *testing.T) {
	w := closedWorld(t, 2)
	const limited = `{"role":"admin","tree":"shop","as":"www","hosts":"shop.test","for":"2160h","print":true}`
	var granted apitype.Granted
	if err := json.Unmarshal([]byte(read(t, w.nodes[0].getAsRoot(t, "PUT", "/v1/access/ci", limited))), &granted); err != nil {
		t.Fatal(err)
	}
	for _, m := range w.nodes {
		wantWords(t, read(t, m.getAsRoot(t, "PUT", "/v1/access/ci", `{"role":"admin","print":true}`)),
			"`selfware-node access add ci --role admin --tree shop --as www --url shop.test --for 90d --print`", "`selfware-node access remove ci`")
	}
	if code, body := w.nodes[0].tls(t)("GET", "/v1/login", "", bearer(granted.Credential)); code != 200 || !strings.Contains(body, "shop") {
		t.Errorf("after the refusal, the token gets %d %s", code, body)
	}
	read(t, w.nodes[0].getAsRoot(t, "DELETE", "/v1/access/ci", ""))
	wantWords(t, read(t, w.nodes[0].getAsRoot(t, "PUT", "/v1/access/ci", `{"role":"admin","print":true}`)), `"credential"`)
}
