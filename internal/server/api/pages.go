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
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/metrics"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/relay/proxy"
	"github.com/selfware/selfware/internal/server/usagehistory"
	"github.com/selfware/selfware/internal/server/web"
	"github.com/selfware/selfware/internal/wire/nodereport"
	"github.com/selfware/selfware/view"
)

// This file serves the dashboard to browsers, with the same host checks and the same rights as for all
// other clients.

// servePage handles a client's request for a dashboard page. No other request is authorized by a browser's cookie.
func (s *Server) servePage(w http.ResponseWriter, r *http.Request) {
	if web.ServeStatic(w, r) {
		return
	}
	switch p := s.checkHostAndOrigin(r); {
	case p != nil && !s.isKnownHost(r.Host):
		web.Refuse(w, r, unknownHostPage(r.Host))
		return
	case p != nil || web.CrossSite(r):
		web.Refuse(w, r, web.Refusal{Status: http.StatusForbidden, Headline: "Only this node's own pages may send requests to it"})
		return
	}
	dropInternalHeaders(r.Header)
	if c, err := r.Cookie(proxy.DashboardCookie); err == nil && r.TLS != nil && r.Header.Get("Authorization") == "" {
		r.Header.Set("Authorization", "Bearer "+c.Value)
	}
	s.admitPage(w, withClientCaller(r), s.admission.fromClients)
}

// admitPage serves a page within the capacity limits. A quarter of the streams is reserved for the
// command line.
func (s *Server) admitPage(w http.ResponseWriter, r *http.Request, from shares) {
	// A caller without rights gets the anonymous share, and then a page that says how to log in.
	need := routeRule{kind: local, role: access.View}
	rights, err := s.admission.rightsOnArrival(r, need, false)
	sh, k := s.admission.shareFor(r, from, rights, err), local
	if r.URL.Path == web.LivePath {
		k = follow
		open := sh.pageStreams.Add(1)
		defer sh.pageStreams.Add(-1)
		if open > int64(s.cfg.MaxStreams-s.cfg.MaxStreams/4) {
			metrics.LimitStreams.Reached()
			web.Refuse(w, r, web.Refusal{Status: http.StatusServiceUnavailable, Headline: "This node has reached its limit of viewers"})
			return
		}
	}
	s.admission.serveWithinLimits(w, r, routeRule{kind: k}, sh, func(w http.ResponseWriter, j *bufferedRequest) {
		switch r := j.copyForLocal(j.r.Context()); {
		case r.URL.Path == web.LoginPath && r.Method == http.MethodPost:
			s.loginBrowser(w, r)
		case r.URL.Path == web.LoginPath: // for a viewer who already has access and wants more rights
			web.Refuse(w, r, s.moreRightsPage(r, rights))
		case s.hasReplica():
			s.servePageLocally(w, r)
		case rights.Role < need.role:
			web.Refuse(w, r, s.loginRequiredPage(r, s.admission.checkRights(r, need, rights, err)))
		default:
			s.forwardPageToLeader(w, j)
		}
	})
}

// servePageLocally renders a page from this node's replica, so it also works without a quorum.
func (s *Server) servePageLocally(w http.ResponseWriter, r *http.Request) {
	need := routeRule{kind: local, role: access.View}
	rights, p := s.admission.authorizeRequest(r, need)
	if p != nil {
		web.Refuse(w, r, s.loginRequiredPage(r, p))
		return
	}
	who := web.Viewer{Rights: rights, Unchanged: func() bool {
		now, err := s.admission.callerRights(r, need)
		return err == nil && now == rights && s.hasReplica()
	}}
	s.pages.Serve(w, r.WithContext(context.WithValue(r.Context(), claimedNameKey{}, r.Header.Get(apitype.HeaderBy))), who)
}

// forwardPageToLeader gets a page from the leader. It is for a node without a replica.
func (s *Server) forwardPageToLeader(w http.ResponseWriter, j *bufferedRequest) {
	why := "This node has no vote, so it has no copy of the state, and it finds no leader. Open the page on a node that votes"
	if id, addr := s.cluster.Leader(); id != "" && j.r.Header.Get(headerForwarded) == "" {
		v := s.forwarding.forwardRequest(leaderPageWriter{w}, j, targetNode{id: id, addr: addr})
		if v.done {
			return
		}
		why = v.problem.Detail
	}
	web.Refuse(w, j.r, web.Refusal{Status: http.StatusServiceUnavailable, Headline: s.cfg.Self.Name + " cannot show the cluster now", Text: why})
}

// leaderPageWriter replaces the sandbox policy that writeAnswerHeader sets on answers of other nodes.
// The sandbox protects against nodes that only run children. The leader can run any program on this node
// anyway.
type leaderPageWriter struct{ http.ResponseWriter }

func (w leaderPageWriter) WriteHeader(status int) {
	w.Header().Set("Content-Security-Policy", web.Policy)
	w.ResponseWriter.WriteHeader(status)
}

// Unwrap is for http.ResponseController.
func (w leaderPageWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// unknownHostPage returns the refusal for an unknown host name. It reveals nothing about the node,
// because any site that points its name at this address can read it.
func unknownHostPage(hostport string) web.Refusal {
	name := (&url.URL{Host: hostport}).Hostname()
	if !labelKey.MatchString(name) || strings.HasPrefix(name, "-") {
		name = "NAME"
	}
	return web.Refusal{
		Status: http.StatusForbidden, Headline: "This node does not know the name " + name,
		Text: "It answers to its IP address and to its own names only, so that no other web site can pose as it. Add the name only if it is yours",
		Steps: []web.Step{
			{Text: "Add it to this file in the node's data dir; it takes effect at once.", Command: "echo " + name + " | sudo tee -a /var/lib/selfware/api-names"},
			{Text: "Or give it to init, join or run.", Command: "--api-name " + name},
		},
	}
}

func (s *Server) loginRequiredPage(r *http.Request, p *apitype.Problem) web.Refusal {
	if p.Code == apitype.CodeNoLeader { // logging in again would not help
		return web.Refusal{Status: p.Status, Headline: "This node cannot check your access now", Text: p.Detail}
	}
	why := web.Refusal{Status: p.Status, Headline: "This cluster requires a login", Steps: []web.Step{
		{Text: "On a node, as root:", Command: "selfware-node access add NAME --role operate"},
		{Text: "On your machine, with the login token that this prints:", Command: "selfware-node login TOKEN"},
		{Text: "Then:", Command: "selfware-node dashboard"},
	}}
	if p.Detail != loginRequiredText {
		why.Text = p.Detail
	}
	if len(p.Errors) > 0 && p.Errors[0].Location == credentialLocation {
		why.Text, why.Steps[0].Command = p.Errors[0].Message, p.Errors[0].Hint
	}
	why.Login = r.TLS != nil && r.Header.Get("Via") != viaWorker
	why.NeedsHTTPS = r.TLS == nil && !s.cfg.Worker && r.Header.Get("Via") != viaWorker
	if why.Login && r.Header.Get("Sec-Fetch-Site") == "cross-site" { // a link from an alert is opened without the cookie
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
		ask := apitype.Login{Invitation: word.InvitationText(), Hash: hex.EncodeToString(access.Hash(credential))}
		body, _ := json.Marshal(ask) // a plain struct
		_, err = s.callAPI(r.Context(), http.MethodPost, "/v1/login", http.Header{}, body)
	}
	if err != nil {
		refusal := forbidden("%v", err)
		if p, isAnswer := errors.AsType[*apitype.Problem](err); isAnswer {
			refusal.Errors = p.Errors
		}
		web.Refuse(w, r, s.loginRequiredPage(r, refusal))
		return
	}
	s.awaitCredential(r.Context(), credential)
	http.SetCookie(w, &http.Cookie{
		Name: proxy.DashboardCookie, Value: credential, Path: "/", MaxAge: int(idleLoginLifetime / time.Second),
		Secure: true, HttpOnly: true, SameSite: http.SameSiteStrictMode,
	})
	http.Redirect(w, r, web.Root, http.StatusSeeOther)
}

// awaitCredential waits until this node's replica has a new credential. The replica may be behind the
// leader, and the next page is authorized from it.
func (s *Server) awaitCredential(ctx context.Context, credential string) {
	is := func(g access.Grant) bool { return access.Same(g.Hash, access.Hash(credential)) }
	for s.hasReplica() && ctx.Err() == nil {
		changed, known := s.cluster.Watch(), false
		s.cluster.Machine().View(func(v fsm.View) { known = slices.ContainsFunc(v.Access().Grants, is) })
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
	// pageUsageWait is how long a page waits for the usage of other nodes. Late answers reach the page
	// through its stream.
	pageUsageWait = 50 * time.Millisecond
	// maxPageAnswer limits the size of an API answer that is buffered for a page.
	maxPageAnswer = 4 << 20
)

// claimedNameKey is the context key for the name that the viewer of a page gives in HeaderBy.
type claimedNameKey struct{}

// pageSource implements web.Source for this node.
type pageSource struct{ *Server }

func (s pageSource) Moment() web.Moment {
	k := s.stateWithoutLeader(Asked{Stale: true})
	return web.Moment{Machine: s.machineFor(k), Now: s.clusterTime(), Reports: s.collectReports(k)}
}

func (s pageSource) Overview(ctx context.Context, rights access.Rights) view.Overview {
	return s.overviewWithSleep(ctx, rights, s.monitoring.clusterSleep(ctx))
}

func (s pageSource) Usage(ctx context.Context, children bool) map[string]nodereport.Sample {
	all := make(map[string]nodereport.Sample)
	for _, u := range s.monitoring.clusterUsage(ctx, children, pageUsageWait) {
		all[u.ID] = u.Sample
	}
	for id, list := range s.monitoring.clusterSleep(ctx) { // the counts then agree with the summary
		sample := all[id]
		sample.Sleep = list
		all[id] = sample
	}
	return all
}

func (s pageSource) Traffic(ctx context.Context, treeName string, history bool) (urls []site.Traffic, err error) {
	for _, sum := range s.monitoring.sumTraffic(ctx, site.Query{Tree: treeName, History: history}) {
		urls = append(urls, *sum)
	}
	return urls, ctx.Err()
}

func (s pageSource) UsageHistory(ctx context.Context, path, node string) (list []usagehistory.NodeHistory, err error) {
	query := url.Values{"path": {path}, "node": {node}, "stale": {"true"}}
	body, err := s.callAPI(ctx, http.MethodGet, "/v1/usage/history?"+query.Encode(), http.Header{}, nil)
	if err == nil {
		err = json.Unmarshal(body, &list)
	}
	return list, err
}

func (s pageSource) WhyStarting(ctx context.Context, path string) (string, error) {
	var reports [1]apitype.Says
	body, err := s.callAPI(ctx, http.MethodGet, "/v1/says?stale=true&path="+url.QueryEscape(path), http.Header{}, nil)
	if err == nil {
		err = json.Unmarshal(body, &reports)
	}
	return textutil.JoinClauses(reports[0].Waiting, reports[0].Hooks, reports[0].NotReady), err
}

func (s pageSource) EachVolume(ctx context.Context, visit func(name string, bytes int64, fault string)) error {
	var volumes []apitype.Volume
	body, err := s.callAPI(ctx, http.MethodGet, "/v1/volumes", http.Header{}, nil)
	if err == nil {
		err = json.Unmarshal(body, &volumes)
	}
	for _, v := range volumes {
		visit(v.Name, v.Bytes, v.Fault)
	}
	return err
}

func (s pageSource) Log(ctx context.Context, q web.LogQuery) (lines []web.LogLine, err error) {
	query := url.Values{"path": {q.Path}, "last": {strconv.Itoa(q.Lines)}, "grep": {regexp.QuoteMeta(q.Text)}, "details": {"true"}, "stale": {"true"}}
	if q.LastRun {
		query.Set("run", "-1")
	}
	body, err := s.callAPI(ctx, http.MethodGet, "/v1/logs?"+query.Encode(), http.Header{}, nil)
	for dec := json.NewDecoder(bytes.NewReader(body)); ; {
		var l struct {
			apitype.LogLine
			Problem *apitype.Problem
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
	route, ask, err := apitype.EncodeAction(o.Action)
	if err != nil {
		return "", err
	}
	if o.Confirmation != "" {
		route += "?" + url.Values{apitype.ParamConfirm: {o.Confirmation}}.Encode()
	}
	if len(o.Key) > maxKey {
		return "", badRequest("cannot use a key of more than %d characters", maxKey)
	}
	says, _ := ctx.Value(claimedNameKey{}).(string)
	body, err := s.callAPI(ctx, http.MethodPost, route, http.Header{apitype.HeaderKey: {o.Key}, apitype.HeaderBy: {o.By(says)}}, ask)
	var done apitype.Done
	if err == nil {
		err = json.Unmarshal(body, &done)
	}
	return done.Message, err
}

// callAPI serves an API request as if the caller of ctx had sent it, so the usual checks of the route
// apply.
func (s *Server) callAPI(ctx context.Context, method, uri string, h http.Header, requestBody []byte) (body []byte, err error) {
	r, err := http.NewRequestWithContext(ctx, method, uri, nil)
	if err != nil {
		return nil, err
	}
	rule, _ := s.router.ruleFor(r)
	j := &bufferedRequest{kind: rule.kind, r: r}
	r.Header = h
	j.stale = rule.acceptsStale(r)
	if requestBody != nil {
		h.Set("Content-Type", "application/json")
		j.body = requestBody
	}
	if j.kind == write {
		j.setRequestID(rule)
	}
	out := &bufferedAnswer{header: make(http.Header)}
	defer func() { // as net/http does for a handler
		if v := recover(); v != nil {
			s.log.Debug("an answer to a page broke off", "path", r.URL.Path, "why", v)
			err = errors.New("the answer broke off")
		}
		if out.full {
			err = errAnswerTooLong
		}
	}()
	s.forwarding.serveWithRetries(out, j)
	if out.status == http.StatusOK {
		return out.body, nil
	}
	p := &apitype.Problem{Detail: http.StatusText(out.status)}
	_ = json.Unmarshal(out.body, p) // if this fails, p keeps the status text
	return nil, p
}

var errAnswerTooLong = errors.New("the answer is too long for a page; use the command line")

// bufferedAnswer is an http.ResponseWriter that writes to memory.
type bufferedAnswer struct {
	header http.Header
	status int
	body   []byte
	full   bool
}

func (a *bufferedAnswer) Header() http.Header    { return a.header }
func (a *bufferedAnswer) WriteHeader(status int) { a.status = status }
func (a *bufferedAnswer) Flush()                 {}

func (a *bufferedAnswer) Write(p []byte) (int, error) {
	a.full = a.full || len(a.body)+len(p) > maxPageAnswer
	if a.full {
		return 0, errAnswerTooLong
	}
	a.body = append(a.body, p...)
	return len(p), nil
}
