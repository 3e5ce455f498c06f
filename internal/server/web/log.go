package web

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/colors"
	"github.com/selfware/selfware/internal/base/textutil"
)

const (
	fewLines, manyLines = 30, 500
	maxLineBytes        = 2000
	maxSearch           = 200 // bytes
	maxLogs             = 10  // of siblings, in one list
)

// workerHistory shows the decisions about a worker next to its log.
type workerHistory struct {
	Events       []event
	Tabs         []link
	Show, Search string
	Lines        []logRow
	Note, More   string
	Command      string
}

type logRow struct {
	Key   string
	At    stamp
	Text  string
	Event bool
}

// addLog reads the log of a worker, which is workers[0], and merges it with the logs of the other workers.
func (p *page) addLog(ctx context.Context, f *frame, s *workerHistory, workers []string) {
	path := workers[0]
	if p.rights.Role < access.Operate {
		s.Note = "You need the role operate to read the output of programs."
		return
	}
	s.Show, s.Search, s.Command = p.query.Get("log"), truncateUTF8(p.query.Get("q"), maxSearch), cmdline.Format("logs -f", path)
	for _, tab := range [][2]string{{"all runs", ""}, {"last run", "run"}, {"all of " + parentOf(path), "siblings"}} {
		s.Tabs = append(s.Tabs, link{Text: tab[0], URL: p.urlWithParam("log", tab[1]) + "#log", Current: s.Show == tab[1]})
	}
	q, paths := LogQuery{Lines: fewLines, LastRun: s.Show == "run", Text: s.Search}, workers[:min(len(workers), maxLogs)]
	if p.query.Has("more") {
		q.Lines = manyLines
	}
	lines, err := f.log.get(ctx, time.Second, func(ctx context.Context) ([]LogLine, error) { return readLogs(ctx, f.source, q, paths) })
	switch {
	case err != nil:
		s.Note = withFullStop("Cannot read: " + err.Error())
	case len(lines) == 0:
		s.Note = "There are no lines."
	case len(paths) < len(workers):
		s.Note = fmt.Sprintf("Only the lines of %d children are shown.", maxLogs)
	}
	if len(lines) == fewLines {
		s.More = p.urlWithParam("more", "1") + "#log"
	}
	equal := make(map[int64]int) // lines with the same time
	for _, l := range lines {
		at := l.Time.UnixMilli()
		row := logRow{Key: fmt.Sprint(at, ".", equal[at]), Text: l.Text, Event: l.Event}
		equal[at]++
		if !l.Time.IsZero() {
			row.At = p.formatTime(l.Time)
		}
		s.Lines = append(s.Lines, row)
	}
}

// readLogs merges the last lines of some workers by time. After an error it still returns the lines that
// it could read.
func readLogs(ctx context.Context, source Source, q LogQuery, paths []string) ([]LogLine, error) {
	each, errs := make([][]LogLine, len(paths)), make([]error, len(paths))
	var reading sync.WaitGroup
	for i, path := range paths {
		reading.Go(func() {
			q := q
			q.Path = path
			each[i], errs[i] = source.Log(ctx, q)
			for k := range each[i] {
				l := &each[i][k]
				l.Text = shortenLine(colors.Remove(l.Text))
				if len(paths) > 1 {
					l.Text = strings.TrimPrefix(path, parentOf(paths[0])+"/") + " | " + l.Text
				}
			}
		})
	}
	reading.Wait()
	all := slices.Concat(each...)
	slices.SortStableFunc(all, func(a, b LogLine) int { return a.Time.Compare(b.Time) })
	return all[max(0, len(all)-q.Lines):], cmp.Or(errs...)
}

func shortenLine(text string) string {
	if over := len(text) - maxLineBytes; over > 0 {
		return fmt.Sprintf("%s [and %s more bytes]", truncateUTF8(text, maxLineBytes), textutil.Number(over))
	}
	return text
}

func truncateUTF8(text string, most int) string {
	return strings.ToValidUTF8(text[:min(len(text), most)], "")
}
