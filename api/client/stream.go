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

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/wait"
)

const (
	// maxSilence is how long a stream may be silent. The node sends something at least every
	// apitype.KeepAlive.
	maxSilence    = 3 * apitype.KeepAlive
	minRetryDelay = 100 * time.Millisecond
	maxRetryDelay = 2 * time.Second
	maxLine       = 1 << 20
)

// permanentError ends a stream without a retry: the caller's function returned it, or another attempt
// would fail in the same way.
type permanentError struct{ error }

// Follow calls fn for each event after since ("INDEX" or "INDEX.N"; "0" is the beginning, ""
// means from now on), in order, without gap or repetition, even if the leader changes or the
// connection breaks. It returns when ctx ends (with its error), when fn fails (with that
// error), or when the node refuses (with an *apitype.Problem, whose code is gone if the events at
// that position are no longer kept). If the node cannot be reached at the start, that is an
// error; later Follow keeps trying.
func (c *Client) Follow(ctx context.Context, since string, fn func(apitype.Event) error) error {
	f := eventFollower{c: c, at: since, fn: fn}
	return c.retryStream(ctx, f.streamOnce)
}

// retryStream calls attempt until it fails permanently or ctx ends. attempt reports whether the stream
// was opened. If the first attempt cannot open it, there is no retry.
func (c *Client) retryStream(ctx context.Context, attempt func(context.Context) (began bool, err error)) error {
	began, pause := false, minRetryDelay
	for {
		now, err := attempt(ctx)
		if now {
			began, pause = true, minRetryDelay
		}
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case err != nil && (!began || isPermanent(err)):
			return unwrapPermanent(err)
		}
		if !wait.Sleep(ctx, pause/2+rand.N(pause/2)) {
			return ctx.Err()
		}
		pause = min(2*pause, maxRetryDelay)
	}
}

// isPermanent reports whether another attempt would fail in the same way.
func isPermanent(err error) bool {
	var p *apitype.Problem
	var end permanentError
	switch {
	case errors.As(err, &end):
		return true
	case errors.As(err, &p):
		return p.Status < 500 && p.Status != http.StatusMisdirectedRequest
	}
	return false
}

func unwrapPermanent(err error) error {
	if end, ok := errors.AsType[permanentError](err); ok {
		return end.error
	}
	return err
}

// openStream opens a stream that is closed if nothing arrives for maxSilence.
func (c *Client) openStream(ctx context.Context, r request) (*http.Response, *bufio.Reader, error) {
	ctx, cancel := context.WithCancel(ctx)
	silent := time.AfterFunc(maxSilence, cancel)
	end := func() {
		silent.Stop()
		cancel()
	}
	r.noTimeout = true
	res, err := c.sendRequest(ctx, r)
	if err != nil {
		end()
		return nil, nil, err
	}
	res.Body = &cancelOnClose{res.Body, end}
	return res, bufio.NewReaderSize(activityReader{res.Body, silent}, 32<<10), nil
}

// activityReader runs the timer only while a read waits, so the caller may pause for as long as it likes.
type activityReader struct {
	io.Reader
	silent *time.Timer
}

func (a activityReader) Read(p []byte) (int, error) {
	a.silent.Reset(maxSilence)
	defer a.silent.Stop()
	return a.Reader.Read(p)
}

// readLine reads one line of at most maxLine bytes, without its line ending.
func readLine(r *bufio.Reader) (string, error) {
	var b strings.Builder
	for {
		part, err := r.ReadSlice('\n')
		b.Write(part)
		switch {
		case b.Len() > maxLine:
			return "", permanentError{fmt.Errorf("cannot read the stream: a line has more than %d bytes", maxLine)}
		case err == nil:
			return strings.TrimRight(b.String(), "\r\n"), nil
		case !errors.Is(err, bufio.ErrBufferFull):
			return "", err
		}
	}
}

// eventFollower is the state of one call of Follow.
type eventFollower struct {
	c  *Client
	at string // resume after this
	fn func(apitype.Event) error
}

func (f *eventFollower) streamOnce(ctx context.Context) (began bool, err error) {
	q := url.Values{}
	if f.at != "" {
		q.Set("since", f.at)
	}
	res, r, err := f.c.openStream(ctx, request{method: http.MethodGet, path: "/v1/events/stream", query: q, read: true})
	if err != nil {
		return false, err
	}
	defer res.Body.Close()
	var m sseMessage
	for {
		text, err := readLine(r)
		if err != nil {
			return true, f.c.wrapReadError(err)
		}
		if text != "" {
			m.parseField(text)
			continue
		}
		if err := f.deliverMessage(m); err != nil {
			return true, err
		}
		m = sseMessage{}
	}
}

// deliverMessage passes one message to the callback and remembers its position.
func (f *eventFollower) deliverMessage(m sseMessage) error {
	switch {
	case m.event == "problem":
		p := &apitype.Problem{}
		if err := json.Unmarshal([]byte(m.data), p); err != nil {
			return permanentError{fmt.Errorf("cannot decode an error of the stream: %w", err)}
		}
		return p
	case m.data != "":
		var ev apitype.Event
		if err := json.Unmarshal([]byte(m.data), &ev); err != nil {
			return permanentError{fmt.Errorf("cannot decode an event: %w", err)}
		}
		if err := f.fn(ev); err != nil {
			return permanentError{err}
		}
	}
	if m.id != "" {
		f.at = m.id
	}
	return nil
}

// sseMessage is one server-sent event.
type sseMessage struct{ id, event, data string }

func (m *sseMessage) parseField(text string) {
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
