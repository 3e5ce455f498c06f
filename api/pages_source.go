package api

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"time"

	"github.com/selfware/selfware/api/web"
	"github.com/selfware/selfware/internal/action"
	"github.com/selfware/selfware/usage"
)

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
