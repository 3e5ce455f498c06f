package client

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/selfware/selfware/api"
)

const (
	// maxSilence is how long a stream may be silent. The node sends something at least every
	// api.KeepAlive.
	maxSilence = 3 * api.KeepAlive
	firstPause = 100 * time.Millisecond
	lastPause  = 2 * time.Second
	maxLine    = 1 << 20
)

// endError ends a stream for good: the caller's function returned it, or another attempt would
// fail in the same way.
type endError struct{ error }

// Follow calls fn for each event after since ("INDEX" or "INDEX.N"; "0" is the beginning, ""
// means from now on), in order, without gap or repetition, even if the leader changes or the
// connection breaks. It returns when ctx ends (with its error), when fn fails (with that
// error), or when the node refuses (with an *api.Problem, whose code is gone if the events at
// that position are no longer kept). If the node cannot be reached at the start, that is an
// error; later Follow keeps trying.
func (c *Client) Follow(ctx context.Context, since string, fn func(api.Event) error) error {
	f := follower{c: c, at: since, fn: fn}
	return c.retry(ctx, f.once)
}

// retry runs a stream again and again until it ends for good. once returns whether the stream
// had begun; if the first attempt does not begin, there is no second.
func (c *Client) retry(ctx context.Context, once func(context.Context) (began bool, err error)) error {
	began, pause := false, firstPause
	for {
		now, err := once(ctx)
		if now {
			began, pause = true, firstPause
		}
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case err != nil && (!began || final(err)):
			return clean(err)
		}
		wait := time.NewTimer(pause/2 + rand.N(pause/2))
		select {
		case <-wait.C:
		case <-ctx.Done():
			wait.Stop()
			return ctx.Err()
		}
		pause = min(2*pause, lastPause)
	}
}

// final: another attempt would fail in the same way.
func final(err error) bool {
	var p *api.Problem
	var end endError
	switch {
	case errors.As(err, &end):
		return true
	case errors.As(err, &p):
		return p.Status < 500 && p.Status != http.StatusMisdirectedRequest
	}
	return false
}

func clean(err error) error {
	var end endError
	if errors.As(err, &end) {
		return end.error
	}
	return err
}

// stream opens a stream that is closed if it is silent for too long.
func (c *Client) stream(ctx context.Context, r request) (*http.Response, *bufio.Reader, error) {
	ctx, cancel := context.WithCancel(ctx)
	silent := time.AfterFunc(maxSilence, cancel)
	end := func() {
		silent.Stop()
		cancel()
	}
	res, err := c.open(ctx, r)
	if err != nil {
		end()
		return nil, nil, err
	}
	res.Body = &closer{res.Body, end}
	return res, bufio.NewReaderSize(activityReader{res.Body, silent}, 32<<10), nil
}

// activityReader restarts the timer whenever something arrives.
type activityReader struct {
	io.Reader
	silent *time.Timer
}

func (a activityReader) Read(p []byte) (int, error) {
	n, err := a.Reader.Read(p)
	if n > 0 {
		a.silent.Reset(maxSilence)
	}
	return n, err
}

// line reads one line of at most maxLine bytes, without its end.
func line(r *bufio.Reader) (string, error) {
	var b strings.Builder
	for {
		part, err := r.ReadSlice('\n')
		b.Write(part)
		switch {
		case b.Len() > maxLine:
			return "", endError{fmt.Errorf("cannot read the stream: a line has more than %d bytes", maxLine)}
		case err == nil:
			return strings.TrimRight(b.String(), "\r\n"), nil
		case !errors.Is(err, bufio.ErrBufferFull):
			return "", err
		}
	}
}

// follower is the state of one Follow.
type follower struct {
	c  *Client
	at string // resume after this
	fn func(api.Event) error
}

func (f *follower) once(ctx context.Context) (began bool, err error) {
	q := url.Values{}
	if f.at != "" {
		q.Set("since", f.at)
	}
	res, r, err := f.c.stream(ctx, request{method: http.MethodGet, path: "/v1/events/stream", query: q, read: true})
	if err != nil {
		return false, err
	}
	defer res.Body.Close()
	var m message
	for {
		text, err := line(r)
		if err != nil {
			return true, f.c.broken(err)
		}
		if text != "" {
			m.field(text)
			continue
		}
		if err := f.take(m); err != nil {
			return true, err
		}
		m = message{}
	}
}

// take passes on one message and remembers its position.
func (f *follower) take(m message) error {
	switch {
	case m.event == "problem":
		p := &api.Problem{}
		if err := json.Unmarshal([]byte(m.data), p); err != nil {
			return endError{fmt.Errorf("cannot decode an error of the stream: %w", err)}
		}
		return p
	case m.data != "":
		var ev api.Event
		if err := json.Unmarshal([]byte(m.data), &ev); err != nil {
			return endError{fmt.Errorf("cannot decode an event: %w", err)}
		}
		if err := f.fn(ev); err != nil {
			return endError{err}
		}
	}
	if m.id != "" {
		f.at = m.id
	}
	return nil
}

// message is one server-sent event.
type message struct{ id, event, data string }

func (m *message) field(text string) {
	name, value, _ := strings.Cut(text, ":")
	value = strings.TrimPrefix(value, " ")
	switch name {
	case "id":
		m.id = value
	case "event":
		m.event = value
	case "data":
		if m.data != "" {
			m.data += "\n"
		}
		m.data += value
	}
}
