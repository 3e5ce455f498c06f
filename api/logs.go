package api

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/metrics"
	"github.com/selfware/selfware/runner/logs"
	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/tree"
)

const (
	lineDelay  = 20 * time.Millisecond  // lines that arrive within this time are sent together
	childCheck = 100 * time.Millisecond // the shortest time between two checks that a child is still here
	lineBatch  = 32 << 10
)

func (s *Server) logRoutes() {
	route := get("logs", "/v1/logs", "children", "Output of a worker, from the node where it runs or last ran")
	route.Description = "One LogLine in JSON per line; empty lines keep the connection alive. The last line may be {\"problem\": Problem}. " +
		"With follow the answer goes on until the child moves to another node; ask again then. " +
		"A very long line comes in parts, all but the last with `more`. With details, a text that is not UTF-8 is also in `raw`, in base64."
	route.Responses = raw("application/x-ndjson", "Log lines")
	add(s, readLogs, access.Operate, route, s.logs)
}

type logsInput struct {
	PathInput
	Follow bool   `query:"follow" doc:"Also send new lines as they are written"`
	Tail   int    `query:"tail" default:"100" minimum:"0" maximum:"100000" doc:"How many lines of each stream to begin with"`
	Stream string `query:"stream" default:"both" enum:"stdout,stderr,both" doc:"Which output"`
	Node   string `query:"node" maxLength:"256" doc:"Node whose log to read, by name or id; where the child runs or last ran if absent"`

	Last    int       `query:"last" minimum:"0" maximum:"100000" doc:"Instead of tail: how many lines of all streams together"`
	All     bool      `query:"all" doc:"Instead of tail: all lines"`
	Since   time.Time `query:"since" doc:"Only lines from this time on"`
	Run     int       `query:"run" doc:"Only the run with this number on the node; -1 is the last one"`
	Epoch   uint64    `query:"epoch" doc:"Only the run with this epoch"`
	Grep    string    `query:"grep" maxLength:"1024" doc:"Only lines that match this regular expression (RE2)"`
	Details bool      `query:"details" doc:"With time, source and run, with the starts and ends of runs, and with lines that have not ended yet"`
}

func (in *logsInput) options() (opt logs.Options, err error) {
	opt = logs.Options{
		Follow: in.Follow, Tail: in.Tail, Stream: in.Stream,
		Last: in.Last, All: in.All, Since: in.Since, Run: in.Run, Epoch: in.Epoch, Details: in.Details,
	}
	if in.Tail == 0 {
		opt.Tail = -1
	}
	if in.Grep != "" {
		if opt.Grep, err = regexp.Compile(in.Grep); err != nil {
			return opt, badRequest("cannot use grep: %v", err)
		}
	}
	return opt, nil
}

func (s *Server) logs(ctx context.Context, in *logsInput) (*huma.StreamResponse, error) {
	opt, err := in.options()
	if err != nil {
		return nil, err
	}
	if !isLogPath(in.Path) {
		return nil, badRequest("cannot read the logs of %.200q: this is not the path of a child; write one such as shop/web/api", in.Path)
	}
	if !visitOf(ctx).here {
		if err := s.fresh(ctx, in.Asked); err != nil {
			return nil, err
		}
		n, err := s.holder(in)
		switch {
		case err != nil:
			return nil, err
		case n.ID != s.cfg.Self.ID:
			return nil, elsewhereOn(ctx, "the log", n)
		}
	}
	return &huma.StreamResponse{Body: func(hc huma.Context) {
		r, w := humago.Unwrap(hc)
		if in.Follow && !isClusterAdmin(visitOf(ctx).rights) {
			followers := s.capacity.limitedFollowers.Add(1)
			defer s.capacity.limitedFollowers.Add(-1)
			if followers > maxLimitedFollowers {
				metrics.LimitFollowers.Reached()
				writeProblem(w, s.problem(logs.ErrTooManyFollowers))
				return
			}
		}
		w.Header().Set(HeaderNode, s.cfg.Self.Name)
		w.Header().Set("Content-Type", "application/x-ndjson")
		s.sendLogs(r.Context(), w, in.Path, in.Node != "", opt)
	}}, nil
}

// The longest path of a log, and the longest name in it. They leave room for the data dir and for suffixes
// within the limits of a file system.
const (
	maxLogPath = 3072
	maxLogName = 200
)

// isLogPath reports whether a node can have a log with this path. The child need not exist any more.
func isLogPath(path string) bool {
	badName := func(name string) bool { return len(name) > maxLogName || strings.ContainsRune(name, 0) }
	return len(path) <= maxLogPath && logs.CheckName(path) == nil && !slices.ContainsFunc(strings.Split(path, "/"), badName)
}

// elsewhere tells the forwarding node which node has the log.
type elsewhere struct {
	*Problem
	id, addr, rights string
}

func elsewhereOn(ctx context.Context, what string, n *fsm.Node) error {
	rights, err := json.Marshal(visitOf(ctx).rights)
	if err != nil {
		return err
	}
	return &elsewhere{newProblem(http.StatusMisdirectedRequest, CodeUnreachable, what+" is on node "+n.Name), n.ID, n.Address, string(rights)}
}

// GetHeaders returns the headers that name that node.
func (e *elsewhere) GetHeaders() http.Header {
	return http.Header{headerGoID: {e.id}, headerGoAddr: {e.addr}, headerGoRights: {e.rights}}
}

// holder returns the node that has the log of a child: the one asked for, or the one where the
// child runs or last ran.
func (s *Server) holder(in *logsInput) (n *fsm.Node, err error) {
	path := in.Path
	s.picture(func(p *picture) {
		key := in.Node
		if key == "" {
			if key, err = p.lastHost(path); err != nil && !in.Follow {
				key = p.formerHost(path)
			}
			if key == "" {
				return
			}
			err = nil
		}
		if n, err = p.v.Node(key); err != nil {
			err = notFound("there is no node %q any more, so its logs cannot be read", p.names.of(key))
			return
		}
		if n.State != fsm.NodeAlive {
			err = newProblem(http.StatusBadGateway, CodeUnreachable, fmt.Sprintf(
				"cannot read the logs of %s: node %s, which holds them, is %s", path, n.Name, n.State))
		}
	})
	return n, err
}

func (p *picture) lastHost(path string) (string, error) {
	t, st, err := p.find(path)
	switch {
	case err != nil:
		return "", err
	case st.Supervisor:
		return "", badRequest("cannot read logs of %s: it is a supervisor; name one of its workers: %s", path, workersOf(t, path))
	case st.Node != "":
		return st.Node, nil
	}
	for _, d := range slices.Backward(t.History(path)) {
		if d.Node != "" {
			return d.Node, nil
		}
	}
	return "", notFound("cannot read logs of %s: it has not run yet", path)
}

// formerHost returns the node where a child last ran that is in no tree any more, such as one whose
// update was taken back; empty if the events do not reach back to it.
func (p *picture) formerHost(path string) string {
	if _, _, err := p.find(path); err == nil {
		return ""
	}
	records, _ := p.v.Records(0, -1, fsm.MaxRecords)
	for _, r := range slices.Backward(records) {
		if r.Decision != nil && r.Decision.Path == path && r.Decision.Node != "" {
			return r.Decision.Node
		}
	}
	return ""
}

func workersOf(t *supervisor.Tree, path string) string {
	var paths []string
	for _, c := range t.Children() {
		if !c.Supervisor && strings.HasPrefix(c.Path, path+"/") {
			paths = append(paths, c.Path)
		}
		if len(paths) == 5 {
			break
		}
	}
	return strings.Join(paths, ", ")
}

// left is true if a child has a place on another node, as far as this node's replica knows.
func (s *Server) left(path string) (gone bool) {
	s.cfg.Cluster.Machine().View(func(v fsm.View) {
		if t := v.Tree(tree.TreeName(path)); t != nil {
			st, ok := t.Child(path)
			gone = ok && st.Node != "" && st.Node != s.cfg.Self.ID
		}
	})
	return gone
}

// sendLogs writes the lines of a log to a client. An error can only be a normal error answer as
// long as no line was sent.
func (s *Server) sendLogs(ctx context.Context, w http.ResponseWriter, path string, stay bool, opt logs.Options) {
	var watch sync.WaitGroup
	defer watch.Wait()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	if opt.Follow && !stay {
		watch.Go(func() { s.watchChild(ctx, cancel, path) })
	}
	out := newLines(w, cancel)
	err := s.cfg.Logs.Logs(ctx, path, opt, out.add)
	began := out.end()
	if err == nil || ctx.Err() != nil {
		return // the child has moved, or the client is gone
	}
	p := s.problem(err)
	if !began {
		writeProblem(w, p)
		return
	}
	data, _ := json.Marshal(map[string]*Problem{"problem": p})
	_, _ = w.Write(append(data, '\n'))
}

// watchChild ends a followed log when its child has moved to another node.
func (s *Server) watchChild(ctx context.Context, cancel context.CancelCauseFunc, path string) {
	for {
		changed := s.cfg.Cluster.Watch()
		if s.left(path) {
			cancel(errLeft)
			return
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return
		}
		pause := time.NewTimer(childCheck)
		select {
		case <-pause.C:
		case <-ctx.Done():
			pause.Stop()
			return
		}
	}
}

var errLeft = errors.New("the child has left this node")

// lines collects log lines and sends several at once, without much delay. It holds its lock
// while it writes, so add waits for a slow client, but at most for writeTimeout.
type lines struct {
	w      http.ResponseWriter
	rc     *http.ResponseController
	broken func(error) // called when a write fails

	lock  chan struct{} // one token; not a mutex, since synctest does not count waiting for one as blocked
	buf   bytes.Buffer
	timer *time.Timer
	soon  bool // the timer fires within lineDelay
	began bool // something was sent
	over  bool
}

func newLines(w http.ResponseWriter, broken func(error)) *lines {
	l := &lines{w: w, rc: http.NewResponseController(w), broken: broken, lock: make(chan struct{}, 1)}
	defer l.locked()()
	l.timer = time.AfterFunc(lineDelay, l.fire) // sends the headers even if there is no line
	return l
}

// locked takes the lock and returns the function that releases it.
func (l *lines) locked() (unlock func()) {
	l.lock <- struct{}{}
	return func() { <-l.lock }
}

// add adds a line.
func (l *lines) add(line logs.Line) error {
	data, err := encodeLine(line)
	if err != nil {
		return err
	}
	defer l.locked()()
	l.buf.Write(data)
	if l.buf.Len() >= lineBatch {
		return l.flush()
	}
	if !l.soon {
		l.soon = true
		l.timer.Reset(lineDelay)
	}
	return nil
}

// fire sends the collected lines, or an empty line to keep the connection alive.
func (l *lines) fire() {
	defer l.locked()()
	if l.over {
		return
	}
	if l.buf.Len() == 0 {
		l.buf.WriteByte('\n')
	}
	if err := l.flush(); err != nil {
		l.broken(err)
		return
	}
	l.soon = false
	l.timer.Reset(KeepAlive)
}

func (l *lines) flush() error {
	l.began = true
	_ = l.rc.SetWriteDeadline(time.Now().Add(writeTimeout))
	_, err := l.w.Write(l.buf.Bytes())
	l.buf.Reset()
	if err != nil {
		return err
	}
	return l.rc.Flush()
}

// end sends what is left, and nothing is sent after it. It returns whether anything was ever
// sent.
func (l *lines) end() (began bool) {
	defer l.locked()()
	l.over = true
	l.timer.Stop()
	if l.buf.Len() > 0 {
		_ = l.flush()
	}
	return l.began
}

const (
	// maxLogMessage is the longest line of JSON that clients take, with its newline.
	maxLogMessage = 1 << 20
	// logPiece is so much text that it fits there, however much of it has to be escaped.
	logPiece = 128 << 10
)

// The values of LogLine.Event.
const (
	LogStart     = logs.EventStart
	LogElsewhere = logs.EventElsewhere
	LogEnd       = logs.EventEnd
)

// LogLine is one line of a child's output. All but Stream and Text is there only if details are
// asked for, and as far as the node knows them.
type LogLine struct {
	// Stream is stdout for the output of hooks, and selfware for what the node says about runs.
	Stream string    `json:"stream" enum:"stdout,stderr,selfware"`
	Text   string    `json:"text"`
	Time   time.Time `json:"time,omitzero"`    // by the clock of its node
	Source string    `json:"source,omitempty"` // the stream, or the name of a hook
	Run    int       `json:"run,omitempty"`    // counts the runs of the child on its node from 1, and those of a job in the cluster
	Epoch  uint64    `json:"epoch,omitempty"`  // SELFWARE_EPOCH of that run
	// Event is set if the line is no output: a run starts, sends its output elsewhere, or ends.
	Event string `json:"event,omitempty" enum:"start,elsewhere,end"`
	// Partial: the line has not ended, and the next one of this source continues it.
	Partial bool `json:"partial,omitempty"`
}

// logPart is a LogLine as it is sent. The client puts the line together again.
type logPart struct {
	LogLine
	Raw  []byte `json:"raw,omitempty"`  // the text, if it is not UTF-8
	More bool   `json:"more,omitempty"` // the next part has more of the text
}

// encodeLine returns one line of JSON or, if that would be too long, several.
func encodeLine(l logs.Line) ([]byte, error) {
	if len(l.Text) < maxLogMessage {
		if data, err := encodePart(l, l.Text, false); len(data) <= maxLogMessage {
			return data, err
		}
	}
	var all []byte
	for text := l.Text; text != ""; {
		n := min(len(text), logPiece)
		for n < len(text) && n > logPiece-utf8.UTFMax && !utf8.RuneStart(text[n]) {
			n--
		}
		data, err := encodePart(l, text[:n], n < len(text))
		if err != nil {
			return nil, err
		}
		all, text = append(all, data...), text[n:]
	}
	return all, nil
}

func encodePart(l logs.Line, text string, more bool) ([]byte, error) {
	p := logPart{More: more, LogLine: LogLine{
		Stream: l.Stream, Text: text, Time: l.Time, Source: l.Source, Run: l.Run, Epoch: l.Epoch, Event: l.Event, Partial: l.Partial,
	}}
	if l.Source != "" && !utf8.ValidString(text) {
		p.Raw = []byte(text)
	}
	data, err := json.Marshal(p)
	return append(data, '\n'), err
}
