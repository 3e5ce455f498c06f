package api

import (
	"context"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/runner/logs"
	"github.com/selfware/selfware/view"
)

// This file adds the last output of failed programs to the list of problems. It stays on their nodes.

const (
	maxOutputs    = 10 // problems with output
	outputLines   = 3
	outputWidth   = 300 // bytes of a line
	outputScanned = 100 // lines of a log
	outputAge     = 2 * time.Second
)

type outputCache struct {
	mu      sync.Mutex
	entries map[outputKey]*outputEntry
}

// outputKey has the problem's start, so that the output of an earlier failure is not shown for a new one.
type outputKey struct {
	path, node string
	since      time.Time
}

type outputEntry struct {
	lines  []string
	asked  time.Time
	asking chan struct{} // closed when the last request has ended
}

// addOutput fills in the Output of the first problems that have a culprit.
func (s *Server) addOutput(ctx context.Context, problems []view.Problem) {
	c, entries := &s.overviews.output, make(map[int]*outputEntry)
	var asking []chan struct{}
	c.mu.Lock()
	if c.entries == nil {
		c.entries = make(map[outputKey]*outputEntry)
	}
	maps.DeleteFunc(c.entries, func(_ outputKey, e *outputEntry) bool { return time.Since(e.asked) > 3*outputAge })
	for i, p := range problems {
		if p.Culprit == "" || p.Node == "" || len(entries) == maxOutputs || s.ending.Err() != nil {
			continue
		}
		if entries[i] = s.renewOutput(outputKey{p.Culprit, p.Node, p.Since}); entries[i].lines == nil && time.Since(entries[i].asked) < nodeWait {
			asking = append(asking, entries[i].asking)
		}
	}
	c.mu.Unlock()
	ctx, cancel := context.WithTimeout(ctx, nodeWait)
	defer cancel()
	for _, done := range asking {
		select {
		case <-done:
		case <-ctx.Done():
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for i, e := range entries {
		problems[i].Output = e.lines
	}
}

// renewOutput returns an entry, and asks again in the background if it is old. The cache is locked.
func (s *Server) renewOutput(key outputKey) *outputEntry {
	c := &s.overviews.output
	e := c.entries[key]
	if e == nil {
		e = new(outputEntry)
		c.entries[key] = e
	}
	if time.Since(e.asked) < outputAge {
		return e
	}
	done := make(chan struct{})
	e.asked, e.asking = time.Now(), done
	s.wg.Go(func() {
		defer close(done)
		if lines := lastOutput(s.endOfLog(key.path, key.node)); lines != nil {
			c.mu.Lock()
			defer c.mu.Unlock()
			e.lines = lines
		}
	})
	return e
}

// endOfLog returns the last lines of a log, as far as its node gives them in time.
func (s *Server) endOfLog(path, node string) (lines []LogLine) {
	ctx, cancel := context.WithTimeout(s.ending, outputAge)
	defer cancel()
	var id string
	s.machine(s.known(Asked{Stale: true})).View(func(v fsm.View) {
		if n, err := v.Node(node); err == nil && n.State == fsm.NodeAlive {
			id = n.ID
			s.otherNodes.addrs.Store(id, n.Address)
		}
	})
	switch id {
	case "":
	case s.cfg.Self.ID:
		_ = s.cfg.Logs.Logs(ctx, path, logs.Options{Last: outputScanned, Details: true}, func(l logs.Line) error {
			lines = append(lines, LogLine{Stream: l.Stream, Text: l.Text, Event: l.Event})
			return nil
		})
	default:
		lines = s.endOfLogOn(ctx, id, path)
	}
	return lines
}

func (s *Server) endOfLogOn(ctx context.Context, id, path string) (lines []LogLine) {
	query := url.Values{"path": {path}, "last": {strconv.Itoa(outputScanned)}, "details": {"true"}}
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+id+"/v1/logs?"+query.Encode(), nil)
	if err != nil {
		return nil
	}
	r.Header.Set(headerHere, "true")
	res, err := s.otherNodes.transport.RoundTrip(r)
	if err != nil {
		return nil
	}
	defer res.Body.Close()
	for in := json.NewDecoder(io.LimitReader(res.Body, maxLogMessage)); res.StatusCode == http.StatusOK; {
		var l LogLine
		if in.Decode(&l) != nil {
			break
		}
		lines = append(lines, l)
	}
	return lines
}

// lastOutput picks the last lines of the last run that has ended: of stderr, or else of stdout.
func lastOutput(log []LogLine) []string {
	ended, by := false, make(map[string][]string)
	for _, l := range slices.Backward(log) {
		if ended && l.Event == LogStart {
			break
		}
		ended = ended || l.Event == LogEnd
		if !ended || l.Event != "" || strings.TrimSpace(l.Text) == "" || len(by[l.Stream]) == outputLines {
			continue
		}
		if len(l.Text) > outputWidth {
			l.Text = l.Text[:outputWidth] + "…"
		}
		by[l.Stream] = slices.Insert(by[l.Stream], 0, strings.ToValidUTF8(l.Text, "\uFFFD"))
	}
	if by["stderr"] != nil {
		return by["stderr"]
	}
	return by["stdout"]
}

// withoutOutput does to one sentence what redactor does to an answer.
func withoutOutput(sentence string) (redacted string) {
	data, _ := json.Marshal(sentence) // a string never fails
	_ = json.Unmarshal(quotedOutput().ReplaceAll(data, nil), &redacted)
	return redacted
}
