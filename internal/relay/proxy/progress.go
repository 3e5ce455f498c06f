package proxy

import (
	"context"
	"errors"
	"io"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/internal/relay/share"
)

// This file tells whether a request waits for its client or for its program, and ends it if it must not wait any longer.

// stallTime is how long a request must have waited for its client before a full node takes it for stalled.
const stallTime = 5 * time.Second

var errResponseTimeout = errors.New("the program has not begun its answer in time")

// progress records the transfers between a request and its client.
type progress struct {
	pending atomic.Int32
	// last is when a transfer last began or ended, as the time since exchange.began.
	last atomic.Int64
}

// noteTransfer is called with +1 before a read from the client or a write to it, and with -1 afterwards.
func (x *exchange) noteTransfer(change int32) {
	x.progress.last.Store(int64(time.Since(x.began)))
	x.progress.pending.Add(change)
}

func (x *exchange) timeSinceTransfer(now time.Time) time.Duration {
	return now.Sub(x.began) - time.Duration(x.progress.last.Load())
}

// StalledFor implements share.User.
func (x *exchange) StalledFor(now time.Time) time.Duration {
	if x.progress.pending.Load() == 0 {
		return 0
	}
	return max(0, x.timeSinceTransfer(now)-stallTime)
}

// GiveWay implements share.User. A request that only waits for its program gets an answer, and any other breaks off.
func (x *exchange) GiveWay(blame share.Blame) {
	x.gaveWay.Store(&blame)
	x.cancel()
	if x.progress.pending.Load() == 0 {
		return
	}
	if !x.isHTTP2 {
		x.conn.GiveWay(blame)
		return
	}
	go func() {
		x.ending.Lock()
		defer x.ending.Unlock()
		if !x.hasEnded {
			_ = http.NewResponseController(x).SetWriteDeadline(x.began) // this resets only its stream
		}
	}()
}

// markEnded must be called before the handler returns, because its ResponseWriter is invalid afterwards.
func (x *exchange) markEnded() {
	x.ending.Lock()
	defer x.ending.Unlock()
	x.hasEnded = true
	if x.conn.lingers.Load() { // net/http would wait for the rest of a short body for ever
		timer := time.AfterFunc(IdleTimeout, x.conn.closeNow)
		context.AfterFunc(x.conn.closed, func() { timer.Stop() })
	}
}

// upload is the body of a request.
type upload struct {
	io.ReadCloser
	x *exchange
}

// Read implements io.Reader.
func (u upload) Read(b []byte) (int, error) {
	u.x.noteTransfer(+1)
	defer u.x.noteTransfer(-1)
	if u.x.gaveWay.Load() != nil {
		return 0, http.ErrAbortHandler
	}
	n, err := u.ReadCloser.Read(b)
	if err == io.EOF {
		u.x.isUploading.Store(false)
	} else if err != nil {
		u.x.hasBadUpload.Store(true)
	}
	return n, err
}

// awaitAnswer sends a request and waits for the beginning of its answer, for at most the port's response_timeout. That time
// begins again with each part of an upload, so a slow client does not use it up.
func (c *programConn) awaitAnswer(r *http.Request) (*http.Response, error) {
	x := exchangeOf(r)
	limit := x.route.ResponseTimeout
	if limit == 0 {
		return c.http.RoundTrip(r)
	}
	var isDecided atomic.Bool
	answered := make(chan struct{})
	defer close(answered)
	go func() {
		if x.waitForSilence(limit, answered) && !isDecided.Swap(true) {
			c.close()
		}
	}()
	answer, err := c.http.RoundTrip(r)
	if isDecided.Swap(true) {
		return nil, errResponseTimeout
	}
	return answer, err
}

// waitForSilence returns true when the request has waited for its program for the whole limit, and false when stop is closed.
func (x *exchange) waitForSilence(limit time.Duration, stop <-chan struct{}) bool {
	for left := limit; left > 0; {
		select {
		case <-stop:
			return false
		case <-time.After(left):
		}
		left = limit
		if x.progress.pending.Load() == 0 {
			left -= x.timeSinceTransfer(time.Now())
		}
	}
	return true
}
