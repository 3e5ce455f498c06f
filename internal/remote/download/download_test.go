package download

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"
)

// An answer is what a scriptedServer does with one request.
type answer func(req *http.Request, content []byte) (*http.Response, error)

// scriptedServer answers without a network. It repeats its last answer.
type scriptedServer struct {
	content []byte
	answers []answer
	ranges  []string // of the requests so far
}

func (s *scriptedServer) RoundTrip(req *http.Request) (*http.Response, error) {
	s.ranges = append(s.ranges, strings.TrimPrefix(req.Header.Get("Range"), "bytes="))
	return s.answers[min(len(s.ranges), len(s.answers))-1](req, s.content)
}

func serveRange(req *http.Request, content []byte) (*http.Response, error) {
	w := httptest.NewRecorder()
	http.ServeContent(w, req, "", time.Time{}, bytes.NewReader(content))
	return w.Result(), nil
}

func ignoreRange(_ *http.Request, content []byte) (*http.Response, error) {
	return serveRange(httptest.NewRequest(http.MethodGet, "/", nil), content)
}

func serveOtherRange(text string) answer {
	return func(req *http.Request, content []byte) (*http.Response, error) {
		req = req.Clone(req.Context())
		req.Header.Set("Range", "bytes="+text)
		return serveRange(req, content)
	}
}

func failWith(status int) answer {
	return func(*http.Request, []byte) (*http.Response, error) {
		return &http.Response{StatusCode: status, Body: http.NoBody}, nil
	}
}

func refuseConnection(*http.Request, []byte) (*http.Response, error) {
	return nil, errors.New("connection refused")
}

// stalledReader sends nothing until its request is cancelled.
type stalledReader struct{ ctx context.Context }

func (r stalledReader) Read([]byte) (int, error) {
	<-r.ctx.Done()
	return 0, r.ctx.Err()
}

// endAfter ends an answer after some bytes with err, or stalls if err is nil.
func endAfter(n int64, err error, whole answer) answer {
	return func(req *http.Request, content []byte) (*http.Response, error) {
		response, _ := whole(req, content)
		end := io.Reader(stalledReader{req.Context()})
		if err != nil {
			end = iotest.ErrReader(err)
		}
		response.Body = io.NopCloser(io.MultiReader(io.LimitReader(response.Body, n), end))
		return response, nil
	}
}

func TestDownloadIsResumed(t *testing.T) {
	var content []byte
	for i := 0; len(content) < 7*minProgress; i++ {
		content = strconv.AppendInt(content, int64(i), 10)
	}
	broken, stalled := endAfter(10, io.ErrUnexpectedEOF, serveRange), endAfter(10, nil, serveRange)
	for name, c := range map[string]struct {
		answers      []answer
		ranges, want string
	}{
		"broken once":          {[]answer{broken, serveRange}, ",10-", ""},
		"closed early":         {[]answer{endAfter(10, io.EOF, serveRange), serveRange}, ",10-", ""},
		"stalled once":         {[]answer{stalled, serveRange}, ",10-", ""},
		"range is ignored":     {[]answer{broken, endAfter(5, io.ErrUnexpectedEOF, ignoreRange), ignoreRange}, ",10-,10-", ""},
		"range is refused":     {[]answer{broken, failWith(416), serveRange}, ",10-,", ""},
		"range begins earlier": {[]answer{broken, serveOtherRange("4-")}, ",10-", ""},
		"range begins later":   {[]answer{broken, serveOtherRange("11-"), serveRange}, ",10-,", ""},
		"range ends earlier":   {[]answer{broken, serveOtherRange("10-19"), serveRange}, ",10-,20-", ""},
		"server restarts":      {[]answer{broken, refuseConnection, failWith(503), failWith(403), serveRange}, ",10-,10-,10-,10-", ""},
		"busy at first":        {[]answer{failWith(503), serveRange}, ",", ""},
		"broken often":         {[]answer{endAfter(70_000, io.ErrUnexpectedEOF, serveRange)}, ",70000-,140000-,210000-,280000-,350000-,420000-", ""},
		"always broken":        {[]answer{broken}, ",10-,20-,30-,40-,50-", "closed before the end"},
		"never further":        {[]answer{endAfter(70_000, io.EOF, ignoreRange)}, ",70000-,70000-,70000-,70000-,70000-", "closed before the end"},
		"always stalled":       {[]answer{stalled}, ",10-", "sent nothing for 1m"},
		"always busy":          {[]answer{failWith(503)}, ",,", "503"},
		"not found":            {[]answer{failWith(404)}, "", "404"},
	} {
		synctest.Test(t, func(t *testing.T) {
			server, policy := &scriptedServer{content: content, answers: c.answers}, DefaultPolicy()
			var got []byte
			body, err := policy.Open(t.Context(), &http.Client{Transport: policy.Guard(server)}, "http://localhost/", UnknownSize)
			if err == nil {
				got, err = io.ReadAll(body)
				body.Close()
			}
			if c.want == "" && (err != nil || !slices.Equal(got, content)) || !strings.Contains(fmt.Sprint(err), c.want) {
				t.Errorf("%s: got %d bytes and the error %v, want the error %q", name, len(got), err, c.want)
			}
			if ranges := strings.Join(server.ranges, ","); ranges != c.ranges {
				t.Errorf("%s: the ranges were %q, want %q", name, ranges, c.ranges)
			}
		})
	}
}

func TestCancelledDownloadIsNotResumed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		server, policy := &scriptedServer{content: []byte("content"), answers: []answer{endAfter(1, nil, serveRange)}}, DefaultPolicy()
		body, err := policy.Open(ctx, &http.Client{Transport: policy.Guard(server)}, "http://localhost/", UnknownSize)
		if err != nil {
			t.Fatal(err)
		}
		defer body.Close()
		if _, err := io.ReadAll(body); !errors.Is(err, context.DeadlineExceeded) || len(server.ranges) != 1 {
			t.Errorf("got %v after %d requests", err, len(server.ranges))
		}
	})
}
