package client

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/wire/logstream"
)

// maxLogLine limits a line that arrives in parts. Nodes send at most half as much.
const maxLogLine = 8 << 20

// LogOptions selects the lines of a child's output.
type LogOptions struct {
	Follow bool   // continue with new lines as they are written
	Tail   int    // lines of each stream to begin with; 0 = 100, negative = none
	Stream string // "stdout", "stderr" or "both"; "" = both
	// Node is the node whose log to read, by name or id, for the output of an earlier run
	// there; "" is the node where the child runs or last ran.
	Node string

	Last int  // instead of Tail: lines of all streams together
	All  bool // instead of Tail: all lines
	// The following fields select lines before the tail is taken.
	Since time.Time
	Run   int    // by its number on the node; -1 is the last one
	Epoch uint64 // of a run
	Grep  string // a regular expression
	// Details asks for all fields of apitype.LogLine, and for the lines with an Event or with Partial.
	Details bool

	// Await, with Follow, keeps trying if the child has no log yet or its node is unreachable.
	Await bool
	// From, with Follow, replaces the tail: Logs begins with the run that this decision is about. It implies Await.
	From *apitype.Event
}

func (o LogOptions) toQuery(path string) url.Values {
	q := url.Values{"path": {path}, "tail": {strconv.Itoa(max(o.Tail, 0))}}
	if o.Tail == 0 {
		q.Del("tail")
	}
	set := func(key string, value any, given bool) {
		if given {
			q.Set(key, fmt.Sprint(value))
		}
	}
	set("stream", o.Stream, o.Stream != "")
	set("node", o.Node, o.Node != "")
	set("follow", true, o.Follow)
	set("last", o.Last, o.Last != 0)
	set("all", true, o.All)
	set("since", o.Since.UTC().Format(time.RFC3339Nano), !o.Since.IsZero())
	set("run", o.Run, o.Run != 0)
	set("epoch", o.Epoch, o.Epoch != 0)
	set("grep", o.Grep, o.Grep != "")
	set("details", true, o.Details)
	return q
}

// Logs calls fn for each line of a child's output. With Follow it continues until ctx ends
// (with its error) or fn fails (with that error). If the child moves to another node, Logs
// continues there. After a lost connection it continues where it was, and also reads the nodes
// on which the child has run meanwhile. If it cannot get some lines, and Details is set, fn
// receives a line with the event apitype.LogMissing.
func (c *Client) Logs(ctx context.Context, path string, opt LogOptions, fn func(apitype.LogLine) error) error {
	l := logFollower{c: c, path: path, opt: opt, fn: fn, node: opt.Node}
	if !opt.Follow {
		return unwrapPermanent(l.readLog(ctx, opt))
	}
	return c.retryStream(ctx, l.followOnce)
}

// LogNames returns the paths of the workers at or below path that have a log on a node, including removed workers.
func (c *Client) LogNames(ctx context.Context, path, node string) ([]string, error) {
	return callJSON[[]string](ctx, c, request{method: http.MethodGet, path: "/v1/logs/names", query: url.Values{"path": {path}, "node": {node}}, read: true})
}

// logFollower is the state of one Logs.
type logFollower struct {
	c    *Client
	path string
	opt  LogOptions
	fn   func(apitype.LogLine) error
	node string // the node whose log was read last
	text []byte // the parts of the current line received so far

	progress map[string]*logProgress // by node; nil until following has begun
	trail    childTrail
	// beforeEpoch, if set, ends the current answer at the first line of that run or of a later run.
	beforeEpoch uint64
}

// logMessage is one line of an answer in JSON: a line of the log, or an error.
type logMessage struct {
	apitype.LogLine
	Problem *apitype.Problem `json:"problem"`
	Raw     []byte           `json:"raw"`
	More    bool             `json:"more"`
}

// readLog reads the lines that a node has now.
func (l *logFollower) readLog(ctx context.Context, opt LogOptions) error {
	res, r, err := l.openLog(ctx, opt)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	return l.readLines(res, r)
}

// followOnce follows the log until the connection breaks or the child moves.
func (l *logFollower) followOnce(ctx context.Context) (began bool, err error) {
	if l.progress == nil {
		return l.beginFollowing(ctx)
	}
	res, r, err := l.openLog(ctx, l.progressOn(l.node).prepareResume(l.opt))
	switch {
	case isLogAbsent(err) && l.opt.Node == "":
		_, err = l.catchUp(ctx, "")
		return false, err
	case isLogAbsent(err) && l.awaitsLog():
		return false, nil
	case err != nil:
		return false, err
	}
	defer res.Body.Close()
	if l.opt.Node == "" {
		expected, node := l.node, res.Header.Get(apitype.HeaderNode)
		hasRead, err := l.catchUp(ctx, node)
		l.node = node
		if err != nil || hasRead || node != expected { // the answer does not begin at the right line
			return err == nil, err
		}
	}
	return true, l.readLines(res, r)
}

// beginFollowing is the first attempt of followOnce. It sends the tail.
func (l *logFollower) beginFollowing(ctx context.Context) (began bool, err error) {
	if l.opt.From != nil {
		l.trail, l.progress = newTrailFrom(l.opt.From), make(map[string]*logProgress)
		return true, nil
	}
	l.trail = l.findChild(ctx)
	res, r, err := l.openLog(ctx, l.opt)
	if err != nil && (!l.opt.Await || isPermanent(err) && !hasCode(err, apitype.CodeNotFound)) {
		return false, err
	}
	l.node = cmp.Or(l.node, l.trail.startNode)
	if err == nil {
		defer res.Body.Close()
		l.node = cmp.Or(l.opt.Node, res.Header.Get(apitype.HeaderNode))
		l.trail.began, _ = http.ParseTime(res.Header.Get("Date"))
	}
	l.progress, l.trail.unfinished = make(map[string]*logProgress), append(l.trail.unfinished, l.node)
	switch {
	case l.opt.All:
		l.progress[l.node] = newLogProgress(l.opt.Since)
	case err == nil:
		l.progress[l.node] = newLogProgress(l.trail.began)
	}
	if err != nil {
		return true, nil
	}
	return true, l.readLines(res, r)
}

func (l *logFollower) awaitsLog() bool { return l.opt.Await || l.opt.From != nil }

// isLogAbsent reports whether a child has no log at the moment: it has not started on its node yet, has been removed, or has
// become a supervisor.
func isLogAbsent(err error) bool {
	return hasCode(err, apitype.CodeNotFound) || hasCode(err, apitype.CodeBadRequest)
}

func hasCode(err error, code string) bool {
	p, isProblem := errors.AsType[*apitype.Problem](err)
	return isProblem && p.Code == code
}

// progressOn returns the progress on a node. On a node that has not been read yet, it begins with the first followed run.
func (l *logFollower) progressOn(node string) *logProgress {
	if l.progress[node] == nil {
		l.progress[node] = newLogProgress(l.trail.began)
		if l.trail.firstEpoch != 0 {
			l.progress[node] = newLogProgress(l.trail.began.Add(-maxClockSkew))
			l.progress[node].firstEpoch = l.trail.firstEpoch
		}
	}
	return l.progress[node]
}

func (l *logFollower) readLines(res *http.Response, r *bufio.Reader) error {
	l.text = nil
	if res.Header.Get("Content-Type") == logstream.ContentType {
		return l.readBinaryLines(r)
	}
	return l.readJSONLines(r)
}

func (l *logFollower) openLog(ctx context.Context, opt LogOptions) (*http.Response, *bufio.Reader, error) {
	const accept = logstream.ContentType + ", application/json"
	opt.Details = opt.Details || l.opt.Follow // a follower needs the times of the lines to resume
	r := request{method: http.MethodGet, path: "/v1/logs", query: opt.toQuery(l.path), accept: accept, read: true}
	if l.progress != nil { // a node of version 0.9 forwards and ignores this header, but would refuse a new parameter
		r.lastEventID = opt.Since.Format(time.RFC3339Nano)
	}
	return l.c.openStream(ctx, r)
}

func (l *logFollower) readBinaryLines(r io.Reader) error {
	var m logstream.Message
	for decoder := logstream.NewDecoder(r); ; {
		switch err := decoder.Decode(&m); {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return l.c.wrapReadError(err)
		case m.Problem != "":
			p := new(apitype.Problem)
			if err := json.Unmarshal([]byte(m.Problem), p); err != nil {
				return permanentError{fmt.Errorf("cannot decode the error that ends a log: %w", err)}
			}
			return p
		case m.Stream == "":
			continue // keeps the connection alive
		}
		line := apitype.LogLine{
			Stream: m.Stream, Text: m.Text, Time: m.Time.UTC(), Source: m.Source, Run: m.Run, Epoch: m.Epoch, Event: m.Event, Partial: m.Partial,
		}
		if err := l.deliverLine(line); err != nil {
			return err
		}
	}
}

// readJSONLines reads the answer of a node that does not know the binary format.
func (l *logFollower) readJSONLines(r *bufio.Reader) error {
	for {
		text, err := readLine(r)
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return l.c.wrapReadError(err)
		case text == "":
			continue // keeps the connection alive
		}
		if err := l.decodeJSONLine(text); err != nil {
			return err
		}
	}
}

func (l *logFollower) decodeJSONLine(text string) error {
	var m logMessage
	if err := json.Unmarshal([]byte(text), &m); err != nil {
		return permanentError{fmt.Errorf("cannot decode a log line: %w", err)}
	}
	if m.Problem != nil {
		return m.Problem
	}
	if m.Raw != nil {
		m.Text = string(m.Raw)
	}
	l.text = append(l.text, m.Text...)
	if m.More && len(l.text) < maxLogLine {
		return nil
	}
	m.Text, m.Partial, l.text = string(l.text), m.Partial || m.More, l.text[:0]
	return l.deliverLine(m.LogLine)
}

func (l *logFollower) deliverLine(line apitype.LogLine) error {
	switch {
	case line.Event == apitype.LogMissing && !l.opt.Details:
		return nil
	case line.Event == apitype.LogMissing:
	case l.beforeEpoch != 0 && line.Epoch >= l.beforeEpoch:
		return errLaterRun
	case l.opt.Follow:
		var isNew bool
		line, isNew = l.progress[l.node].takeNewText(line, l.opt.Details)
		if !isNew {
			return nil
		}
	}
	if err := l.fn(line); err != nil {
		return permanentError{err}
	}
	return nil
}
