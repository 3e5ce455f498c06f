package proxy

import (
	"bufio"
	"cmp"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/base/site"
)

// This file writes and searches the request log. A line has the fields of a site.Request and an epoch, separated by spaces. No
// field can contain a space or a control character: isWellFormed refuses them in methods and hosts, and paths are escaped.
// The epoch tells apart instances that have had the same name (log_erase.go). Lines of version 0.9 lack it.

const (
	// MaxLogSize is the size at which the log is rotated. One earlier file is kept.
	MaxLogSize = 16 << 20
	// MaxLogLines limits the result of a search.
	MaxLogLines = 10_000

	logDelay       = 250 * time.Millisecond
	maxUnwritten   = 4 << 20
	maxFieldLength = 512
	logFields      = 10
	earlierSuffix  = ".1"
)

// requestLog collects lines in memory, and appends them to its file in the background. During an upgrade, two relays append
// to the same file.
type requestLog struct {
	file    string
	writing sync.Mutex // held while the files are written or read

	mu        sync.Mutex
	unwritten []byte
	erased    map[string]erasedInstance // by path
}

func (l *requestLog) addRequest(x *exchange, r *http.Request) {
	if l.file == "" {
		return
	}
	if x.notFoundOn.Path != "" {
		l.addLine(x, r, x.notFoundOn, http.StatusNotFound, 0)
	}
	run := x.run
	if run.Path == "" {
		run.Path, _, _ = strings.Cut(x.route.AddressFor(x.name), ":")
		run.Epoch = x.nameEpoch
	}
	l.addLine(x, r, run, x.status, x.bytes)
}

func (l *requestLog) addLine(x *exchange, r *http.Request, run site.Run, status int, bytes int64) {
	host, _ := site.HostOfRequest(r.Host)
	fields := [...]string{r.Method, host, cmp.Or(r.URL.EscapedPath(), "/"), run.Path}
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.unwritten) >= maxUnwritten || run.Epoch < l.erased[run.Path].before {
		return
	}
	if len(l.unwritten) == 0 {
		time.AfterFunc(logDelay, l.flush)
	}
	now := time.Now()
	line := append(now.UTC().AppendFormat(l.unwritten, time.RFC3339Nano), ' ')
	line = x.client.AppendTo(line)
	for _, field := range fields {
		line = append(append(line, ' '), field[:min(len(field), maxFieldLength)]...)
	}
	for _, number := range [...]int64{int64(status), bytes, now.Sub(x.began).Microseconds()} {
		line = strconv.AppendInt(append(line, ' '), number, 10)
	}
	line = strconv.AppendUint(append(line, ' '), run.Epoch, 10)
	l.unwritten = append(line, '\n')
}

// flush appends the collected lines to the file. It drops them if that fails.
func (l *requestLog) flush() {
	l.writing.Lock()
	defer l.writing.Unlock()
	l.mu.Lock()
	lines := l.unwritten
	l.unwritten = nil
	l.mu.Unlock()
	if len(lines) == 0 {
		return
	}
	if info, err := os.Stat(l.file); err == nil && info.Size()+int64(len(lines)) > MaxLogSize {
		_ = os.Rename(l.file, l.file+earlierSuffix) // if this fails, so does the write
	}
	if f, err := os.OpenFile(l.file, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600); err == nil {
		_, _ = f.Write(lines) // search skips a line that a full disk has cut off
		f.Close()
	}
}

// search returns the last lines that match, the oldest first.
func (l *requestLog) search(q *site.LogQuery) (found []site.Request) {
	l.flush()
	l.writing.Lock()
	defer l.writing.Unlock()
	last := min(max(q.Last, 0), MaxLogLines)
	for _, name := range []string{l.file, l.file + earlierSuffix} {
		if info, err := os.Stat(name); err == nil && len(found) < last && !info.ModTime().Before(q.Since.Add(-time.Second)) {
			found = append(searchFile(name, q, last-len(found)), found...)
		}
	}
	return found
}

func searchFile(name string, q *site.LogQuery, last int) (found []site.Request) {
	f, err := os.Open(name)
	if err != nil {
		return nil
	}
	defer f.Close()
	// Times in UTC sort as text up to the second, so most lines that are too old need not be parsed.
	earliest := q.Since.UTC().Format("2006-01-02T15:04:05")
	for lines := bufio.NewScanner(f); lines.Scan(); {
		if string(lines.Bytes()) < earliest {
			continue
		}
		r, isValid := parseLogLine(lines.Text())
		if isValid && r.Time.After(q.Since) && strings.HasPrefix(r.Child+"/", q.Path+"/") {
			found = append(found, r)
		}
		if len(found) >= 2*last {
			found = append(found[:0], found[last:]...)
		}
	}
	return found[max(0, len(found)-last):]
}

func parseLogLine(line string) (r site.Request, isValid bool) {
	f := strings.Split(line, " ")
	if len(f) != logFields && len(f) != logFields-1 {
		return r, false
	}
	at, badTime := time.Parse(time.RFC3339Nano, f[0])
	status, badStatus := strconv.Atoi(f[6])
	size, badSize := strconv.ParseInt(f[7], 10, 64)
	micros, badDuration := strconv.ParseInt(f[8], 10, 64)
	r = site.Request{
		Time: at, Client: f[1], Method: f[2], Host: f[3], Path: f[4], Child: f[5], Status: status, Bytes: size, Duration: time.Duration(micros) * time.Microsecond,
	}
	return r, cmp.Or(badTime, badStatus, badSize, badDuration) == nil
}
