package api

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/web"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/action"
	"github.com/selfware/selfware/metrics"
	"github.com/selfware/selfware/usage"
)

// This file lets browsers in to the dashboard, by the same guard and with the same rights as all
// other clients.

// credentialCookie has the credential of a browser that has logged in. It counts for pages only.
const credentialCookie = "__Host-selfware"

// servePage is serveClient for the dashboard.
func (s *Server) servePage(w http.ResponseWriter, r *http.Request) {
	if web.ServeStatic(w, r) {
		return
	}
	switch p := s.guard(r); {
	case p != nil && !s.knownHost(r.Host):
		web.Refuse(w, r, unknownHost(r.Host))
		return
	case p != nil || web.CrossSite(r):
		web.Refuse(w, r, web.Refusal{Status: http.StatusForbidden, Headline: "Only pages of this node may ask it"})
		return
	}
	dropInternal(r.Header)
	if c, err := r.Cookie(credentialCookie); err == nil && r.TLS != nil && r.Header.Get("Authorization") == "" {
		r.Header.Set("Authorization", "Bearer "+c.Value)
	}
	s.admitPage(w, fromClient(r), s.capacity.fromClients)
}

// admitPage serves a page within the limits. A quarter of the streams is kept for the command line.
func (s *Server) admitPage(w http.ResponseWriter, r *http.Request, from shares) {
	// A caller without rights gets the anonymous share, and then a page that says how to log in.
	rights, err := s.rightsOnArrival(r, rule{kind: local, role: access.View}, false)
	sh, k := s.shareFor(r, from, rights, err), local
	if r.URL.Path == web.LivePath {
		k = follow
		open := sh.pageStreams.Add(1)
		defer sh.pageStreams.Add(-1)
		if open > int64(s.cfg.MaxStreams-s.cfg.MaxStreams/4) {
			metrics.LimitStreams.Reached()
			web.Refuse(w, r, web.Refusal{Status: http.StatusServiceUnavailable, Headline: "This node has as many viewers as it takes"})
			return
		}
	}
	s.serve(w, r, k, sh, func(j *job) {
		switch r := j.request(j.r.Context()); {
		case r.URL.Path == web.LoginPath && r.Method == http.MethodPost:
			s.loginBrowser(w, r)
		case r.URL.Path == web.LoginPath: // for who is let in already, with less rights
			web.Refuse(w, r, notLetIn(r, &Problem{Status: http.StatusOK}))
		case s.hasCopy():
			s.pageHere(w, r)
		default:
			s.pageOfLeader(w, j)
		}
	})
}

// pageHere answers from this node's replica, so also without a quorum.
func (s *Server) pageHere(w http.ResponseWriter, r *http.Request) {
	rights, p := s.allowed(r, rule{kind: local, role: access.View})
	if p != nil {
		web.Refuse(w, r, notLetIn(r, p))
		return
	}
	who := web.Viewer{Rights: rights, Unchanged: func() bool {
		now, err := s.rights(r, local)
		return err == nil && now == rights && s.hasCopy()
	}}
	if c := callerOf(r.Context()); rights.Open && (c.Passed || !c.Root && c.Account == "") {
		who.LooksOnly = "This cluster does not ask who you are, so from another machine you can only look. To change that: selfware-node secure"
	}
	s.pages.Serve(w, r.WithContext(context.WithValue(r.Context(), saysKey{}, r.Header.Get(HeaderBy))), who)
}

// pageOfLeader is for a node without a replica.
func (s *Server) pageOfLeader(w http.ResponseWriter, j *job) {
	why := "This node has no vote, so it has no copy of the state, and it finds no leader. Open the page on a node that votes"
	if id, addr := s.cfg.Cluster.Leader(); id != "" && j.r.Header.Get(headerForwarded) == "" {
		v := s.forward(leadersPage{w}, j, place{id: id, addr: addr})
		if v.done {
			return
		}
		why = v.why.Detail
	}
	web.Refuse(w, j.r, web.Refusal{Status: http.StatusServiceUnavailable, Headline: s.cfg.Self.Name + " cannot show the cluster now", Text: why})
}

// leadersPage lifts the sandbox that pass puts on answers of other nodes. That is against nodes that
// only run children; the leader can run any program here anyway.
type leadersPage struct{ http.ResponseWriter }

func (w leadersPage) WriteHeader(status int) {
	w.Header().Set("Content-Security-Policy", web.Policy)
	w.ResponseWriter.WriteHeader(status)
}

// Unwrap is for http.ResponseController.
func (w leadersPage) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// unknownHost says nothing about the node: a site that points its name here can read it.
func unknownHost(hostport string) web.Refusal {
	name := (&url.URL{Host: hostport}).Hostname()
	if !labelKey.MatchString(name) || strings.HasPrefix(name, "-") {
		name = "NAME"
	}
	return web.Refusal{
		Status: http.StatusForbidden, Headline: "This node does not know the name " + name,
		Text: "It answers to its IP address and to its own names only, so that no other web site can pose as it. Add the name only if it is yours",
		Steps: []web.Step{
			{Text: "Add it to this file in the node's data dir; that counts at once.", Command: "echo " + name + " | sudo tee -a /var/lib/selfware/api-names"},
			{Text: "Or give it to init, join or run.", Command: "--api-name " + name},
		},
	}
}

func notLetIn(r *http.Request, p *Problem) web.Refusal {
	if p.Code == CodeNoLeader { // logging in again would not help
		return web.Refusal{Status: p.Status, Headline: "This node cannot check your access now", Text: p.Detail}
	}
	why := web.Refusal{Status: p.Status, Headline: "This cluster wants to know who you are", Steps: []web.Step{
		{Text: "On a node, as root:", Command: "selfware-node access add NAME --role operate"},
		{Text: "On your machine, with the login word that this prints:", Command: "selfware-node login WORD"},
		{Text: "Then:", Command: "selfware-node dashboard"},
	}}
	if p.Detail != whoAreYou {
		why.Text = p.Detail
	}
	why.Login = r.TLS != nil && r.Header.Get("Via") != viaWorker
	if why.Login && r.Header.Get("Sec-Fetch-Site") == "cross-site" { // the link of an alert comes without the cookie
		why.Again = r.URL.RequestURI()
	}
	return why
}

// loginBrowser does what `selfware-node login` does, and keeps the credential in a cookie.
func (s *Server) loginBrowser(w http.ResponseWriter, r *http.Request) {
	random := make([]byte, 32)
	rand.Read(random)
	credential := access.Credential(random)
	word, err := access.ParseLogin(r.PostFormValue("word"))
	if r.TLS == nil {
		err = forbidden("a browser logs in over https:// only")
	}
	if err == nil {
		ask := Login{Invitation: word.InvitationText(), Hash: hex.EncodeToString(access.Hash(credential))}
		body, _ := json.Marshal(ask) // a plain struct
		_, err = s.askAPI(r.Context(), http.MethodPost, "/v1/login", http.Header{}, body)
	}
	if err != nil {
		web.Refuse(w, r, notLetIn(r, forbidden("%v", err)))
		return
	}
	s.awaitCredential(r.Context(), credential)
	http.SetCookie(w, &http.Cookie{
		Name: credentialCookie, Value: credential, Path: "/", MaxAge: int(idleFor / time.Second),
		Secure: true, HttpOnly: true, SameSite: http.SameSiteStrictMode,
	})
	http.Redirect(w, r, web.Root, http.StatusSeeOther)
}

// awaitCredential waits until this node's replica has a new credential: it judges the next page, and
// may be behind the leader.
func (s *Server) awaitCredential(ctx context.Context, credential string) {
	is := func(g access.Grant) bool { return access.Same(g.Hash, access.Hash(credential)) }
	for s.hasCopy() && ctx.Err() == nil {
		changed, known := s.cfg.Cluster.Watch(), false
		s.cfg.Cluster.Machine().View(func(v fsm.View) { known = slices.ContainsFunc(v.Access().Grants, is) })
		if known {
			return
		}
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
}

const (
	// pageUsageWait is how long a page waits for the figures of other nodes; later ones come by its stream.
	pageUsageWait = 50 * time.Millisecond
	// maxPageAnswer limits what the API may answer to a page.
	maxPageAnswer = 4 << 20
)

// saysKey is for what the caller of a page says of itself (HeaderBy).
type saysKey struct{}

// pageSource is this node as the source of the dashboard.
type pageSource struct{ *Server }

func (s pageSource) Moment() web.Moment {
	k := s.known(Asked{Stale: true})
	return web.Moment{Machine: s.machine(k), Now: s.ClusterTime(), Reports: s.reports(k)}
}

func (s pageSource) Usage(ctx context.Context, children bool) map[string]usage.Sample {
	all := make(map[string]usage.Sample)
	for _, u := range s.Server.Usage(ctx, children, pageUsageWait) {
		all[u.ID] = u.Sample
	}
	return all
}

func (s pageSource) Log(ctx context.Context, q web.LogQuery) (lines []web.LogLine, err error) {
	query := url.Values{"path": {q.Path}, "last": {strconv.Itoa(q.Lines)}, "grep": {regexp.QuoteMeta(q.Text)}, "details": {"true"}, "stale": {"true"}}
	if q.LastRun {
		query.Set("run", "-1")
	}
	body, err := s.askAPI(ctx, http.MethodGet, "/v1/logs?"+query.Encode(), http.Header{}, nil)
	for dec := json.NewDecoder(bytes.NewReader(body)); ; {
		var l struct {
			LogLine
			Problem *Problem
		}
		switch {
		case dec.Decode(&l) != nil:
			return lines, err
		case l.Problem != nil:
			return lines, l.Problem
		}
		lines = append(lines, web.LogLine{Time: l.Time, Text: l.Text, Event: l.Event != ""})
	}
}

func (s pageSource) Do(ctx context.Context, o web.Order) (string, error) {
	request := action.Request{Operation: o.Operation, Target: o.Target, To: o.To, For: o.For, Size: o.Size, Group: o.Group}
	if action.Find(o.Operation).TakesReason {
		request.Why = o.Why
		o.Why = "" // or o.By would record it a second time
	}
	route, ask := request.Encode()
	if len(o.Key) > maxKey {
		return "", badRequest("cannot use a key of more than %d characters", maxKey)
	}
	says, _ := ctx.Value(saysKey{}).(string)
	body, err := s.askAPI(ctx, http.MethodPost, route, http.Header{HeaderKey: {o.Key}, HeaderBy: {o.By(says)}}, ask)
	var done Done
	if err == nil {
		err = json.Unmarshal(body, &done)
	}
	return done.Message, err
}

// askAPI serves a request as if the caller of ctx had sent it, so its route decides what they may do.
func (s *Server) askAPI(ctx context.Context, method, uri string, h http.Header, ask []byte) (body []byte, err error) {
	r, err := http.NewRequestWithContext(ctx, method, uri, nil)
	if err != nil {
		return nil, err
	}
	j := &job{kind: s.kind(r), r: r}
	r.Header = h
	j.stale = stale(r, j.kind)
	if ask != nil {
		h.Set("Content-Type", "application/json")
		j.body = ask
	}
	if j.kind == write {
		j.name()
	}
	out := &keptAnswer{header: make(http.Header)}
	defer func() { // as net/http does for a handler
		if v := recover(); v != nil {
			s.log.Debug("an answer to a page broke off", "path", r.URL.Path, "why", v)
			err = errors.New("the answer broke off")
		}
		if out.full {
			err = errAnswerTooLong
		}
	}()
	if s.serveWithRetries(out, j); out.status == http.StatusOK {
		return out.body, nil
	}
	p := &Problem{Detail: http.StatusText(out.status)}
	_ = json.Unmarshal(out.body, p) // or the status is all that is known
	return nil, p
}

var errAnswerTooLong = errors.New("the answer is too long for a page; use the command line")

// keptAnswer is a ResponseWriter to memory.
type keptAnswer struct {
	header http.Header
	status int
	body   []byte
	full   bool
}

func (a *keptAnswer) Header() http.Header    { return a.header }
func (a *keptAnswer) WriteHeader(status int) { a.status = status }
func (a *keptAnswer) Flush()                 {}

func (a *keptAnswer) Write(p []byte) (int, error) {
	if a.full = a.full || len(a.body)+len(p) > maxPageAnswer; a.full {
		return 0, errAnswerTooLong
	}
	a.body = append(a.body, p...)
	return len(p), nil
}
