package api_test

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
)

// TestAnInvitation becomes a credential once, also if the answer is lost, and the credential counts until
// the grant is removed.
func TestAnInvitation(t *testing.T) {
	w := closedWorld(t, 2)
	root, ask := w.nodes[1], w.nodes[1].tls(t)
	var granted apitype.Granted
	text := read(t, root.getAsRoot(t, "PUT", "/v1/access/ann", `{"role":"operate"}`, header(apitype.HeaderBy, "root")))
	if err := json.Unmarshal([]byte(text), &granted); err != nil || len(granted.Invitation) != 64 || granted.Credential != "" || granted.Cluster != "test" {
		t.Fatalf("%s", text)
	}
	login := func(invitation, credential, key string) (int, string) {
		return ask("POST", "/v1/login", fmt.Sprintf(`{"invitation":%q,"hash":"%x"}`, invitation, access.Hash(credential)), header(apitype.HeaderKey, key))
	}
	if code, body := login("guess", "mine", "k0"); code != 403 || !strings.Contains(body, "is not valid") {
		t.Errorf("%d %s", code, body)
	}
	for range 2 { // as if the first answer had been lost
		if code, body := login(granted.Invitation, "mine", "k1"); code != 200 || !strings.Contains(body, `"role":"operate"`) {
			t.Errorf("%d %s", code, body)
		}
	}
	if code, body := login(granted.Invitation, "yours", "k2"); code != 403 {
		t.Errorf("a second time: %d %s", code, body)
	}
	for path, want := range map[string]int{"/v1/status": 200, "/v1/trees/shop/spec": 200, "/v1/access": 403} {
		if code, body := ask("GET", path, "", bearer("mine")); code != want {
			t.Errorf("%s: %d %s", path, code, body)
		}
	}
	if code, body := ask("GET", "/v1/status", "", bearer(fmt.Sprintf("%x", access.Hash("mine")))); code != 401 {
		t.Errorf("the stored hash counts: %d %s", code, body)
	}
	text = read(t, root.getAsRoot(t, "GET", "/v1/access", ""))
	if !strings.Contains(text, `"closed":true`) {
		t.Errorf("the command of version 0.9 would report an open API: %s", text)
	}
	if strings.Contains(text, granted.Invitation) || !strings.Contains(text, `"name":"ann"`) || !strings.Contains(text, `"by":"root"`) {
		t.Errorf("%s", text)
	}
	read(t, root.getAsRoot(t, "DELETE", "/v1/access/ann", ""))
	if code, body := ask("GET", "/v1/status", "", bearer("mine")); code != 401 {
		t.Errorf("after the removal: %d %s", code, body)
	}
}

// TestAnInvitationInClear is refused.
func TestAnInvitationInClear(t *testing.T) {
	w := closedWorld(t, 1)
	body := fmt.Sprintf(`{"invitation":"x","hash":"%x"}`, access.Hash("mine"))
	if res := get(t, "POST", w.nodes[0].web.URL+"/v1/login", body); !strings.Contains(read(t, res), "without encryption") || res.StatusCode != 403 {
		t.Errorf("%d", res.StatusCode)
	}
}

// TestAProgramsCredential is in the answer, and only its hash in the state.
func TestAProgramsCredential(t *testing.T) {
	w := closedWorld(t, 1)
	var granted apitype.Granted
	text := read(t, w.nodes[0].getAsRoot(t, "PUT", "/v1/access/ci", `{"role":"admin","for":"2160h","print":true}`))
	if err := json.Unmarshal([]byte(text), &granted); err != nil || granted.Invitation != "" {
		t.Fatalf("%s", text)
	}
	if code, body := w.nodes[0].tls(t)("GET", "/v1/access", "", bearer(granted.Credential)); code != 200 {
		t.Errorf("%d %s", code, body)
	}
	if state := must(w.nodes[0].machine.Snapshot())(t); strings.Contains(string(state), granted.Credential) {
		t.Error("the state has the credential")
	}
}

// TestAnswersWithTheCAWaitForTheFirstKeys: a new cluster is closed before it has keys, and a credential or
// a token is of no use without the CA.
func TestAnswersWithTheCAWaitForTheFirstKeys(t *testing.T) {
	for _, tt := range []struct{ method, path, body, want string }{
		{"GET", "/v1/access", "", "BEGIN CERTIFICATE"},
		{"PUT", "/v1/access/ci", `{"role":"admin","print":true}`, "BEGIN CERTIFICATE"},
		{"POST", "/v1/worker-tokens", "{}", "sw2-"},
	} {
		w := newWorld(t, 2)
		w.closeAPI()
		created := make(chan struct{})
		time.AfterFunc(100*time.Millisecond, func() {
			defer close(created)
			w.createKeys()
		})
		if body := read(t, w.nodes[1].getAsRoot(t, tt.method, tt.path, tt.body)); !strings.Contains(body, tt.want) {
			t.Errorf("%s %s: no %q in %s", tt.method, tt.path, tt.want, body)
		}
		<-created
	}
}

// TestNamesOfGrants: what could be taken for something else in a line of a terminal is refused.
func TestNamesOfGrants(t *testing.T) {
	w := closedWorld(t, 1)
	for _, name := range []string{"a%20b", "a%0Ab", "%24(id)", "a%27", "%3Cb%3E", strings.Repeat("a", 65)} {
		if res := w.nodes[0].getAsRoot(t, "PUT", "/v1/access/"+name, `{"role":"view"}`); res.StatusCode != 400 {
			t.Errorf("%s: %d %s", name, res.StatusCode, read(t, res))
		}
	}
}

func TestGrantNeedsANameThatATreeCanHave(t *testing.T) {
	w := closedWorld(t, 1)
	for name, want := range map[string]int{"shop-*": 400, "shop/web": 400, "shop,blog": 400, "..": 400, strings.Repeat("a", 65): 400, "not-yet.there": 200} {
		if res := w.nodes[0].getAsRoot(t, "PUT", "/v1/access/ci", `{"role":"operate","local":true,"tree":"`+name+`"}`); res.StatusCode != want {
			t.Errorf("%s: %d %s", name, res.StatusCode, read(t, res))
		}
	}
}

// twoTrees has the trees shop and secret, of which ann may see shop.
func twoTrees(t *testing.T, g access.Grant) (*world, func(method, path, body string) (int, string)) {
	w := closedWorld(t, 2)
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: parsed(t, strings.Replace(shop, "name: shop", "name: secret", 1)), By: "root"})
	g.Name, g.Tree = "ann", "shop"
	ask, ann := w.nodes[1].tls(t), w.grant(g)
	return w, func(method, path, body string) (int, string) {
		t.Helper()
		return ask(method, path, body, ann)
	}
}

// TestOneTree: a grant for one tree shows nothing of another, in no answer, and changes nothing there.
func TestOneTree(t *testing.T) {
	w, ask := twoTrees(t, access.Grant{Role: access.Operate})
	for _, path := range []string{
		"/v1/status", "/v1/trees", "/v1/nodes", "/v1/events", "/v1/events?since=0", "/v1/explain", "/v1/trees/shop", "/v1/trees/shop/spec", "/v1/trees/shop/versions",
		"/v1/why?path=shop/store", "/v1/nodes/n1/drain", "/v1/nodes/n2/drain", "/v1/raft/peers", "/v1/says?node=n1", "/v1/events?path=shop", "/v1/status?stale=true",
	} {
		if code, body := ask("GET", path, ""); code != 200 || strings.Contains(body, "secret") {
			t.Errorf("%s: %d %s", path, code, body)
		}
	}
	before := w.lastIndex()
	for _, c := range [][3]string{
		{"GET", "/v1/trees/secret"}, {"GET", "/v1/trees/secret/spec"}, {"GET", "/v1/why?path=secret/store"}, {"GET", "/v1/explain?path=secret"}, {"GET", "/v1/events?path=secret"},
		{"GET", "/v1/logs/names?path=secret&node=n1"},
		{"GET", "/v1/logs?path=secret/store"}, {"GET", "/v1/logs?path=secret/store&node=n1"}, {"GET", "/v1/says?path=secret/store"}, {"GET", "/v1/hash"},
		{"POST", "/v1/stop", `{"path":"secret"}`}, {"POST", "/v1/move", `{"path":"secret/store"}`}, {"POST", "/v1/scale", `{"path":"secret/store","size":2}`},
		{"POST", "/v1/rollout/revert", `{"path":"secret"}`}, {"POST", "/v1/plan", strings.Replace(shop, "name: shop", "name: secret", 1)},
		{"POST", "/v1/nodes/n1/drain"}, {"POST", "/v1/nodes/n1/pause", `{}`}, {"POST", "/v1/raft/transfer"},
	} {
		if code, body := ask(c[0], c[1], c[2]); code != 403 {
			t.Errorf("%s %s: %d %s", c[0], c[1], code, body)
		}
	}
	if now := w.lastIndex(); now != before {
		t.Error("something has changed")
	}
	if code, body := ask("POST", "/v1/pause", `{"path":"shop/store"}`); code != 200 || !strings.Contains(body, "ann") {
		t.Errorf("in its own tree: %d %s", code, body)
	}
}

// TestOneTreeAsOneUser: whoever may apply one tree runs programs as one user, with no more rights than
// that user has.
func TestOneTreeAsOneUser(t *testing.T) {
	w, ask := twoTrees(t, access.Grant{Role: access.Admin, As: "shop"})
	file := func(more string) string {
		return "name: shop\nchildren:\n  - id: web\n    supervisor: {}\n    children:\n      - id: api\n        run: ./api\n        " + more + "\n"
	}
	several := func(file string) string {
		return string(must(json.Marshal(apitype.Changes{Apply: []string{file}}))(t))
	}
	before := w.lastIndex()
	for _, more := range []string{
		"user: shop\n        log: {file: a.log}", "user: shop\n        log: {to: syslog}", "user: shop\n        log: {keep: 100}",
		"dir: /", "user: root", "user: shop\n        group: root", "user: shop\n        env_file: /etc/shadow", "user: shop\n        capabilities: [sys_admin]",
		"user: shop\n        env_inherit: [KEY]", "user: shop\n        limits: {cpu_weight: 101}",
		"user: shop\n        before_start: {run: id, privileged: true}", "user: shop\n        reload: {run: id, privileged: true}",
	} {
		for path, body := range map[string]string{"PUT /v1/trees/shop": file(more), "POST /v1/trees": several(file(more))} {
			method, path, _ := strings.Cut(path, " ")
			if code, answer := ask(method, path, body); code != 403 || !strings.Contains(answer, "shop/web/api") {
				t.Errorf("%s %s with %q: %d %s", method, path, more, code, answer)
			}
		}
	}
	if code, body := ask("POST", "/v1/trees", `{"delete":["shop","secret"]}`); code != 403 {
		t.Errorf("%d %s", code, body)
	}
	if now := w.lastIndex(); now != before {
		t.Error("something has changed")
	}
	good := file("user: shop\n        env: {A: b}\n        log: {to: none}\n        ulimits: {nofile: 4096}")
	if code, body := ask("PUT", "/v1/trees/shop", good); code != 200 {
		t.Fatalf("%d %s", code, body)
	}
	if code, body := ask("POST", "/v1/rollout/revert", `{"path":"shop","version":1}`); code != 403 || !strings.Contains(body, "shop/store") {
		t.Errorf("back to a file of root's: %d %s", code, body)
	}
	if code, body := ask("DELETE", "/v1/trees/shop", ""); code != 200 {
		t.Errorf("%d %s", code, body)
	}
}

// TestTheLogSaysWhoAsked for what only an admin may do.
func TestTheLogSaysWhoAsked(t *testing.T) {
	var log strings.Builder
	w := closedWorld(t, 1, func(c *setup) { c.Logger = slog.New(slog.NewTextHandler(&log, nil)) })
	w.nodes[0].tls(t)("POST", "/v1/nodes/n1/leave", "", w.grant(access.Grant{Name: "bob", Role: access.Admin}), header(apitype.HeaderBy, "ann"))
	if !strings.Contains(log.String(), "operation=leave by=bob from=127.0.0.1") {
		t.Errorf("%s", log.String())
	}
}

// TestTheNodeSaysWhoAsked: the account or the grant, whatever the request says.
func TestTheNodeSaysWhoAsked(t *testing.T) {
	w := closedWorld(t, 2)
	ask, ci := w.nodes[1].tls(t), w.grant(access.Grant{Name: "ci", Role: access.Operate})
	for says, want := range map[string]string{"root": "ci (root)", "ci": "ci", "": "ci"} {
		change := []func(*http.Request){ci}
		if says != "" {
			change = append(change, header(apitype.HeaderBy, says))
		}
		_, body := ask("POST", "/v1/pause", `{"path":"shop"}`, change...)
		var st apitype.TreeStatus
		text := read(t, w.nodes[0].getAsRoot(t, "GET", "/v1/trees/shop", ""))
		if err := json.Unmarshal([]byte(text), &st); err != nil || st.Paused == nil || st.Paused.By != want {
			t.Errorf("%q: %s, %+v", says, body, st.Paused)
		}
		ask("POST", "/v1/resume", `{"path":"shop"}`, ci)
	}
}

// TestAdminOfOneTreeSeesOnlyItsGrants checks that the list of grants names nobody outside the caller's tree.
func TestAdminOfOneTreeSeesOnlyItsGrants(t *testing.T) {
	node := worldOfRoles(t).nodes[0]
	for credential, want := range map[string][]string{"tenant": {"tenant"}, "admin": {"admin", "operator", "tenant", "viewer"}} {
		var list apitype.Grants
		text := read(t, get(t, "GET", "http://"+node.addr+"/v1/access", "", bearer(credential)))
		if err := json.Unmarshal([]byte(text), &list); err != nil {
			t.Fatal(err)
		}
		var names []string
		for _, g := range list.Grants {
			names = append(names, g.Name)
		}
		slices.Sort(names)
		if !slices.Equal(names, want) {
			t.Errorf("%s sees %v, want %v", credential, names, want)
		}
	}
}
