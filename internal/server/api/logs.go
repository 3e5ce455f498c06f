package api

import (
	"bytes"
	"cmp"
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

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/metrics"
	"github.com/selfware/selfware/internal/process/runner/logs"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

const (
	lineDelay          = 20 * time.Millisecond  // lines that arrive within this time are sent together
	childCheckInterval = 100 * time.Millisecond // the shortest time between two checks that a child is still here
	lineBatch          = 128 << 10
)

type logsInput struct {
	PathInput
	Follow bool   `query:"follow" doc:"Also send new lines as they are written"`
	Tail   int    `query:"tail" default:"100" minimum:"0" maximum:"100000" doc:"How many lines of each stream to begin with"`
	Stream string `query:"stream" default:"both" enum:"stdout,stderr,both" doc:"The stream to read"`
	Node   string `query:"node" maxLength:"256" doc:"Node whose log to read, by name or id. The default is the node where the child runs or last ran"`

	Last    int       `query:"last" minimum:"0" maximum:"100000" doc:"Instead of tail: how many lines of all streams together"`
	All     bool      `query:"all" doc:"Instead of tail: all lines"`
	Since   time.Time `query:"since" doc:"Only lines from this time on"`
	Run     int       `query:"run" doc:"Only the run with this number on the node; -1 is the last one"`
	Epoch   uint64    `query:"epoch" doc:"Only the run with this epoch"`
	Grep    string    `query:"grep" maxLength:"1024" doc:"Only lines that match this regular expression (RE2)"`
	Details bool      `query:"details" doc:"Add the time, source and run to each line, and include unfinished lines and the start and end of each run"`

	LastEventID string `header:"Last-Event-Id" maxLength:"64" doc:"Any value says that the client resumes. With details and since, it then gets a line with the event missing if later lines may have been deleted"`
}

func (in *logsInput) toLogOptions() (opt logs.Options, err error) {
	opt = logs.Options{
		Follow: in.Follow, Tail: in.Tail, Stream: in.Stream,
		Last: in.Last, All: in.All, Since: in.Since, Run: in.Run, Epoch: in.Epoch, Details: in.Details, Resumes: in.LastEventID != "",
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

func (s *Server) streamLogs(ctx context.Context, in *logsInput) (*huma.StreamResponse, error) {
	opt, err := in.toLogOptions()
	if err != nil {
		return nil, err
	}
	if err := s.redirectToLogNode(ctx, in); err != nil {
		return nil, err
	}
	return &huma.StreamResponse{Body: func(hc huma.Context) {
		r, w := humago.Unwrap(hc)
		if in.Follow && !isClusterAdmin(requestInfoOf(ctx).rights) {
			followers := s.capacity.limitedFollowers.Add(1)
			defer s.capacity.limitedFollowers.Add(-1)
			if followers > maxLimitedFollowers {
				metrics.LimitFollowers.Reached()
				writeProblem(w, s.toProblem(logs.ErrTooManyFollowers))
				return
			}
		}
		w.Header().Set(apitype.HeaderNode, s.cfg.Self.Name)
		s.sendLogs(r.Context(), w, chooseLogFormat(r), in.Path, in.Node != "", opt)
	}}, nil
}

// redirectToLogNode returns nil if this node must answer a request for logs, and otherwise a redirect or another error.
func (s *Server) redirectToLogNode(ctx context.Context, in *logsInput) error {
	if !isLogPath(in.Path) {
		return badRequest("cannot read the logs of %.200q: this is not the path of a child; write one such as shop/web/api", in.Path)
	}
	if !requestInfoOf(ctx).here {
		if err := s.ensureFresh(ctx, in.Asked); err != nil {
			return err
		}
		n, err := s.findLogNode(in)
		switch {
		case err != nil:
			return err
		case n.ID != s.cfg.Self.ID:
			return redirectToNode(ctx, "the log", n)
		}
	}
	return nil
}

type logNamesInput struct {
	PathInput
	Node string `query:"node" required:"true" maxLength:"256" doc:"Node to ask, by name or id"`
}

func (s *Server) getLogNames(ctx context.Context, in *logNamesInput) (*answer[[]string], error) {
	if err := s.redirectToLogNode(ctx, &logsInput{PathInput: in.PathInput, Node: in.Node}); err != nil {
		return nil, err
	}
	names, err := s.node.LogNames(ctx, in.Path)
	if err != nil {
		return nil, err
	}
	return &answer[[]string]{s.replicaIndex(), append([]string{}, names...)}, nil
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

// nodeRedirect is an error that tells the forwarding node which node can answer the request.
type nodeRedirect struct {
	*apitype.Problem
	id, addr, rights string
}

// redirectToNode returns the error that sends a request on to node n. what names the thing that n has,
// for the message.
func redirectToNode(ctx context.Context, what string, n *fsm.Node) error {
	rights, err := json.Marshal(requestInfoOf(ctx).rights)
	if err != nil {
		return err
	}
	return &nodeRedirect{newProblem(http.StatusMisdirectedRequest, apitype.CodeUnreachable, what+" is on node "+n.Name), n.ID, n.Address, string(rights)}
}

// GetHeaders returns the headers that name the target node.
func (e *nodeRedirect) GetHeaders() http.Header {
	return http.Header{headerRedirectID: {e.id}, headerRedirectAddr: {e.addr}, headerRedirectRights: {e.rights}}
}

// findLogNode returns the node that has the log of a child: the requested node, or else the node where
// the child runs or last ran.
func (s *Server) findLogNode(in *logsInput) (n *fsm.Node, err error) {
	path := in.Path
	s.readStateFor(Asked{Stale: in.Stale}, func(p *stateReader) {
		key := in.Node
		if key == "" {
			if key, err = p.lastNodeOfChild(path); err != nil && !in.Follow {
				key = p.lastNodeOfRemovedChild(path)
			}
			if key == "" {
				return
			}
			err = nil
		}
		if n, err = p.v.Node(key); err != nil {
			err = notFound("there is no node %q any more, so its logs cannot be read", p.names.nameOf(key))
			return
		}
		if n.State != fsm.NodeAlive && n.ID != s.cfg.Self.ID {
			err = newProblem(http.StatusBadGateway, apitype.CodeUnreachable, fmt.Sprintf(
				"cannot read the logs of %s: node %s, which holds them, %s", path, n.Name, describeNodeState(n.State)))
		}
	})
	return n, err
}

func (p *stateReader) lastNodeOfChild(path string) (string, error) {
	t, st, err := p.findChild(path)
	switch {
	case err != nil:
		return "", err
	case st.Supervisor:
		return "", badRequest("cannot read logs of %s: it is a supervisor; name one of its workers: %s", path, formatFirstWorkers(t, path))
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

// lastNodeOfRemovedChild returns the node where a child last ran that is no longer in any tree, for
// example after a rollback. It returns "" if the events do not go back that far.
func (p *stateReader) lastNodeOfRemovedChild(path string) string {
	if _, _, err := p.findChild(path); err == nil {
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

func formatFirstWorkers(t *core.Tree, path string) string {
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

// hasChildMovedAway reports whether a child is placed on another node, according to this node's replica. That is also so if it
// has been there since its run with the epoch known. It returns the child's epoch, for the next call.
func (s *Server) hasChildMovedAway(path string, known tree.Epoch) (gone bool, epoch tree.Epoch) {
	isElsewhere := func(node string) bool { return node != "" && node != s.cfg.Self.ID }
	epoch = known
	s.cluster.Machine().View(func(v fsm.View) {
		t := v.Tree(tree.TreeName(path))
		if t == nil {
			return
		}
		st, _ := t.Child(path)
		gone, epoch = isElsewhere(st.Node), cmp.Or(st.Epoch, known)
		if !gone && known != 0 && epoch != known {
			gone = slices.ContainsFunc(t.History(path), func(d tree.Decision) bool { return d.Epoch > known && isElsewhere(d.Node) })
		}
	})
	return gone, epoch
}

// sendLogs writes the lines of a log to a client. An error is sent as a normal error answer if nothing
// was sent yet, and otherwise as the last line. Unless stayOnNode is set, following stops when the child
// moves.
func (s *Server) sendLogs(ctx context.Context, w http.ResponseWriter, format logFormat, path string, stayOnNode bool, opt logs.Options) {
	defer letReaderPause(ctx, w)()
	var watch sync.WaitGroup
	defer watch.Wait()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	if opt.Follow && !stayOnNode {
		watch.Go(func() { s.cancelWhenChildMoves(ctx, cancel, path) })
	}
	w.Header().Set("Content-Type", format.contentType())
	out := newLineBatcher(w, format, cancel)
	err := s.node.Logs(ctx, path, opt, out.addLine)
	began := out.close()
	if err == nil || opt.Follow && ctx.Err() != nil {
		return // a follower asks again, for example after the child has moved
	}
	p := s.toProblem(err)
	if ctx.Err() != nil {
		p = newProblem(http.StatusBadGateway, apitype.CodeUnreachable, fmt.Sprintf(
			"cannot read the rest of the log of %s: node %s is stopping, or your access has changed", path, s.cfg.Self.Name))
	}
	if !began {
		writeProblem(w, p)
		return
	}
	var last bytes.Buffer
	format.encodeProblem(&last, p)
	_, _ = w.Write(last.Bytes())
}

// letReaderPause lifts the time limit on writes until ctx ends or end is called. A person may read a log in a pager, and a log
// cannot be continued on a new connection. Such a reader holds no more than a follower of a quiet log does.
func letReaderPause(ctx context.Context, w http.ResponseWriter) (end func()) {
	rc := http.NewResponseController(w)
	_ = rc.SetWriteDeadline(time.Time{})
	ctx, cancel := context.WithCancel(ctx)
	var limiter sync.WaitGroup
	limiter.Go(func() {
		<-ctx.Done()
		_ = rc.SetWriteDeadline(time.Now().Add(writeTimeout))
	})
	return func() {
		cancel()
		limiter.Wait()
	}
}

// cancelWhenChildMoves ends a followed log when its child has moved to another node.
func (s *Server) cancelWhenChildMoves(ctx context.Context, cancel context.CancelCauseFunc, path string) {
	for known := tree.Epoch(0); ; {
		changed := s.cluster.Watch()
		gone, epoch := s.hasChildMovedAway(path, known)
		known = epoch
		if gone {
			cancel(errChildMoved)
			return
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return
		}
		pause := time.NewTimer(childCheckInterval)
		select {
		case <-pause.C:
		case <-ctx.Done():
			pause.Stop()
			return
		}
	}
}

var errChildMoved = errors.New("the child has left this node")

// lineBatcher collects log lines and sends them in batches, with little delay. It holds its lock while
// it writes, so addLine waits for a slow client.
type lineBatcher struct {
	w       http.ResponseWriter
	rc      *http.ResponseController
	format  logFormat
	onError func(error) // called when a write fails

	lock           chan struct{} // one token; not a mutex, since synctest does not count waiting for one as blocked
	buf            bytes.Buffer
	timer          *time.Timer
	flushScheduled bool // the timer fires within lineDelay
	sentAny        bool // something was sent
	closed         bool
}

func newLineBatcher(w http.ResponseWriter, format logFormat, onError func(error)) *lineBatcher {
	l := &lineBatcher{w: w, rc: http.NewResponseController(w), format: format, onError: onError, lock: make(chan struct{}, 1)}
	l.acquireLock()
	defer l.releaseLock()
	l.timer = time.AfterFunc(lineDelay, l.onTimer) // sends the headers even if there is no line
	return l
}

func (l *lineBatcher) acquireLock() { l.lock <- struct{}{} }
func (l *lineBatcher) releaseLock() { <-l.lock }

func (l *lineBatcher) addLine(line logs.Line) error {
	l.acquireLock()
	defer l.releaseLock()
	if err := l.format.encodeLine(&l.buf, line); err != nil {
		return err
	}
	if l.buf.Len() >= lineBatch {
		return l.flush()
	}
	if !l.flushScheduled {
		l.flushScheduled = true
		l.timer.Reset(lineDelay)
	}
	return nil
}

// onTimer sends the collected lines, or else a message that keeps the connection alive.
func (l *lineBatcher) onTimer() {
	l.acquireLock()
	defer l.releaseLock()
	if l.closed {
		return
	}
	if l.buf.Len() == 0 {
		l.format.encodeKeepAlive(&l.buf)
	}
	if err := l.flush(); err != nil {
		l.onError(err)
		return
	}
	l.flushScheduled = false
	l.timer.Reset(apitype.KeepAlive)
}

func (l *lineBatcher) flush() error {
	l.sentAny = true
	_, err := l.w.Write(l.buf.Bytes())
	l.buf.Reset()
	if err != nil {
		return err
	}
	return l.rc.Flush()
}

// close sends the remaining lines and stops the batcher. It reports whether anything was ever sent.
func (l *lineBatcher) close() (began bool) {
	l.acquireLock()
	defer l.releaseLock()
	l.closed = true
	l.timer.Stop()
	if l.buf.Len() > 0 {
		_ = l.flush()
	}
	return l.sentAny
}
