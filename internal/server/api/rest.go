package api

import (
	"context"
	"net/http"
	"time"

	"github.com/selfware/selfware/internal/base/priority"
)

// largeAnswer is the size in bytes from which encoding an answer is bulk work.
const largeAnswer = 256 << 10

// restAfterEncoding is replaced by tests.
var restAfterEncoding = priority.RestSince

// restingWriter rests for the time in which a large answer was encoded. Huma writes the header, encodes the whole
// answer, and then writes it in one piece. The time in which a slow client reads is no work, and does not count.
type restingWriter struct {
	http.ResponseWriter
	ctx   context.Context
	began time.Time // when the header was written; zero after the first Write
}

// WriteHeader implements http.ResponseWriter.
func (w *restingWriter) WriteHeader(status int) {
	w.ResponseWriter.WriteHeader(status)
	w.began = time.Now()
}

// Write implements http.ResponseWriter. It leaves at least half of the request's remaining time for sending.
func (w *restingWriter) Write(data []byte) (int, error) {
	if deadline, ok := w.ctx.Deadline(); ok && len(data) >= largeAnswer && !w.began.IsZero() {
		ctx, cancel := context.WithTimeout(w.ctx, time.Until(deadline)/2)
		defer cancel()
		restAfterEncoding(ctx, w.began)
	}
	w.began = time.Time{}
	return w.ResponseWriter.Write(data)
}

// Unwrap is for http.ResponseController.
func (w *restingWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
