package api

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/eventcode"
)

const eventBatch = 256 // events written to a stream at once

// eventCursor is a position in the event stream: after record n of an entry.
type eventCursor struct {
	index uint64
	n     int
}

// wholeEntry as n is the position after all records of an entry.
const wholeEntry = math.MaxInt32

func (c eventCursor) String() string {
	if c.n == wholeEntry {
		return strconv.FormatUint(c.index, 10)
	}
	return fmt.Sprintf("%d.%d", c.index, c.n)
}

// parseCursor reads "INDEX" (after that entry) and "INDEX.N".
func parseCursor(text string) (eventCursor, error) {
	index, n, parts := strings.Cut(text, ".")
	c := eventCursor{n: wholeEntry}
	var err error
	if c.index, err = strconv.ParseUint(index, 10, 64); err == nil && parts {
		var pos uint64
		pos, err = strconv.ParseUint(n, 10, 31)
		c.n = int(pos)
	}
	if err != nil {
		return c, badRequest("cannot begin after %q: write a log index such as 120, or the id of an event such as 120.3", text)
	}
	return c, nil
}

// eventsAfter returns the events after a position. The error is a Problem if some of them are no longer
// kept, unless the index is 0, which stands for the oldest event that is kept.
func (s *Server) eventsAfter(in Asked, at eventCursor, limit int) (events []apitype.Event, err error) {
	s.readStateFor(in, func(p *stateReader) {
		records, complete := p.v.Records(at.index, at.n, limit)
		if !complete && at.index > 0 {
			err = eventsGoneProblem(p.v, at)
			return
		}
		events = make([]apitype.Event, len(records))
		for i, r := range records {
			events[i] = p.convertEvent(r)
		}
	})
	return events, err
}

func (p *stateReader) convertEvent(r fsm.Record) apitype.Event {
	ev := apitype.Event{
		Index: r.Index, N: r.N, At: time.UnixMilli(r.Wall).UTC(), Kind: string(r.Kind), Node: p.names.nameOf(r.Node),
		Sentence: p.names.replaceIDs(r.Sentence),
	}
	if r.Kind == fsm.KindTree {
		ev.Tree = eventcode.TreeOf(eventcode.FindStored(p.v, r))
	}
	if r.Decision != nil {
		d := p.names.inDecision(*r.Decision)
		ev.Decision, ev.Path, ev.Verdict, ev.Node = &d, d.Path, string(d.Verdict), d.Node
	}
	return ev
}

// eventsGoneProblem returns the error for a position whose events are no longer kept. It names the start
// of the history, which is the first log entry that still has all its records.
func eventsGoneProblem(v fsm.View, at eventCursor) *apitype.Problem {
	begins := v.Index()
	if first, _ := v.Records(0, -1, 1); len(first) > 0 {
		begins = first[0].Index
		if first[0].N > 0 {
			begins++
		}
	}
	return newProblem(http.StatusGone, apitype.CodeGone, fmt.Sprintf(
		"cannot go back to %s: the history begins at index %d; ask for the events since %d", at, begins, begins-1))
}

type eventsInput struct {
	Asked
	Since string `query:"since" maxLength:"40" doc:"Position to begin after: a log index, or an event's id INDEX.N; 0 begins with the oldest event that is kept. Without it the latest events are listed."`
	Limit int    `query:"limit" default:"100" minimum:"1" maximum:"1000" doc:"Maximum number of events to list"`
	Path  string `query:"path" maxLength:"8192" doc:"List only events of this worker, supervisor or tree, and of what is below it"`
}

func (in *eventsInput) filterPath() string { return cmp.Or(in.Path, in.tree) }

func (s *Server) listEvents(ctx context.Context, in *eventsInput) (*answer[[]apitype.Event], error) {
	if err := s.ensureFresh(ctx, in.Asked); err != nil {
		return nil, err
	}
	index := s.replicaIndex()
	if in.Since == "" {
		return &answer[[]apitype.Event]{index, s.latestEvents(in)}, nil
	}
	at, err := parseCursor(in.Since)
	if err != nil {
		return nil, err
	}
	limit := in.Limit
	if in.filterPath() != "" {
		limit = fsm.MaxRecords
	}
	events, err := s.eventsAfter(in.Asked, at, limit)
	if err != nil {
		return nil, err
	}
	events = slices.DeleteFunc(events, func(e apitype.Event) bool { return !e.About(in.filterPath()) })
	return &answer[[]apitype.Event]{index, events[:min(len(events), in.Limit)]}, nil
}

// latestEvents returns the most recent events that match the input, oldest first.
func (s *Server) latestEvents(in *eventsInput) []apitype.Event {
	events := []apitype.Event{}
	s.readStateFor(in.Asked, func(p *stateReader) {
		records, _ := p.v.Records(0, -1, fsm.MaxRecords)
		for _, r := range slices.Backward(records) {
			if len(events) == in.Limit {
				break
			}
			if e := p.convertEvent(r); e.About(in.filterPath()) {
				events = append(events, e)
			}
		}
	})
	slices.Reverse(events)
	return events
}

type streamInput struct {
	Asked
	Since string `query:"since" maxLength:"40" doc:"Position to begin after: a log index, or an event's id INDEX.N; 0 begins with the oldest event that is kept. Without it only new events are sent."`
	Last  string `header:"Last-Event-ID" maxLength:"40" doc:"The id of the last message that was received; it takes precedence over since"`
}

func (s *Server) streamEvents(ctx context.Context, in *streamInput) (*huma.StreamResponse, error) {
	if err := s.ensureFresh(ctx, in.Asked); err != nil {
		return nil, err
	}
	at := eventCursor{s.replicaIndex(), wholeEntry}
	for _, text := range []string{in.Since, in.Last} {
		if text == "" {
			continue
		}
		var err error
		if at, err = parseCursor(text); err != nil {
			return nil, err
		}
	}
	if _, err := s.eventsAfter(Asked{}, at, 1); err != nil {
		return nil, err
	}
	return &huma.StreamResponse{Body: func(hc huma.Context) {
		r, w := humago.Unwrap(hc)
		w.Header().Set("Content-Type", "text/event-stream")
		f := &eventStream{s: s, w: w, rc: http.NewResponseController(w), at: at, stale: in.Stale, path: in.tree}
		if err := f.sendEvents(r.Context()); err != nil {
			s.log.Debug("an event stream broke off", "why", err)
		}
	}}, nil
}

// eventStream writes events to one client.
type eventStream struct {
	s     *Server
	w     http.ResponseWriter
	rc    *http.ResponseController
	at    eventCursor
	stale bool
	path  string // only events about this path are sent
}

// sendEvents writes the existing events and then each new event, until ctx ends, the client is too slow
// (writeTimeout), or this node no longer leads.
func (f *eventStream) sendEvents(ctx context.Context) error {
	alive, leads := time.NewTicker(apitype.KeepAlive), time.NewTicker(time.Second)
	defer alive.Stop()
	defer leads.Stop()
	// First send only the position, so that a client can resume even if it gets no event.
	if err := f.writeAndFlush("id: " + f.at.String() + "\n\n"); err != nil {
		return err
	}
	for {
		changed := f.s.cluster.Watch() // before reading, so that no change is missed
		more, err := f.sendBatch()
		switch {
		case err != nil:
			return err
		case more:
			continue
		}
		select {
		case <-changed:
		case <-leads.C:
		case <-alive.C:
			if err := f.writeAndFlush(": alive\n\n"); err != nil {
				return err
			}
		case <-ctx.Done():
			return nil
		}
		if !f.stale && !f.s.cluster.Leads() {
			return nil // its events may be out of date; the client connects again
		}
	}
}

// sendBatch writes the next events, and reports whether there may be more.
func (f *eventStream) sendBatch() (more bool, err error) {
	events, err := f.s.eventsAfter(Asked{}, f.at, eventBatch)
	if err != nil { // the client is so slow that the next events are no longer kept
		data, _ := json.Marshal(f.s.toProblem(err))
		return false, f.sendFinalMessage("event: problem\ndata: " + string(data) + "\n\n")
	}
	if len(events) == 0 {
		return false, nil
	}
	var b strings.Builder
	for _, ev := range events {
		f.at = eventCursor{ev.Index, ev.N}
		if !ev.About(f.path) {
			continue
		}
		data, err := json.Marshal(ev)
		if err != nil {
			return false, err
		}
		fmt.Fprintf(&b, "id: %s\ndata: %s\n\n", f.at, data)
	}
	more = len(events) == eventBatch
	if b.Len() == 0 {
		return more, nil
	}
	return more, f.writeAndFlush(b.String())
}

// sendFinalMessage writes the last message of the stream. It always returns an error, which ends the
// stream.
func (f *eventStream) sendFinalMessage(text string) error {
	if err := f.writeAndFlush(text); err != nil {
		return err
	}
	return errClientTooSlow
}

var errClientTooSlow = fmt.Errorf("the client was too slow: the next events are no longer kept")

func (f *eventStream) writeAndFlush(text string) error {
	_ = f.rc.SetWriteDeadline(time.Now().Add(writeTimeout))
	if _, err := f.w.Write([]byte(text)); err != nil {
		return err
	}
	return f.rc.Flush()
}
