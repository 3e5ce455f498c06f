package logs

import (
	"cmp"
	"context"
	"fmt"
	"slices"
)

// matchesFilters reports whether the current line of c passes the filters in r.opt.
func (r *reader) matchesFilters(c *cursor) bool {
	switch o := &r.opt; {
	case c.file.source == Marks && c.order < r.marksFrom,
		!o.Since.IsZero() && (c.record.stamp == 0 || c.record.arrivalTime().Before(o.Since)),
		o.Run != 0 && int(c.record.number) != o.Run,
		o.Epoch != 0 && c.record.epoch != o.Epoch:
		return false
	}
	return r.opt.Grep == nil || r.opt.Grep.Match(c.text)
}

// resolveRunNumber turns a negative Options.Run, which counts from the end, into a run number, and
// checks that the run exists. Under the lock of the log.
func (r *reader) resolveRunNumber() error {
	if r.opt.Run == 0 {
		return nil
	}
	asked, last := r.opt.Run, 0
	for _, known := range r.log.recentRuns() {
		last = max(last, int(known.number))
	}
	if asked < 0 {
		r.opt.Run += last + 1
	}
	if r.opt.Run < 1 || r.opt.Run > last {
		return fmt.Errorf("%w of run %d: its last run on that node is %d", ErrNone, asked, last)
	}
	return nil
}

// seekTail moves each cursor to the first line to emit. Marks do not count as lines: a mark is emitted
// unless it is older than a line that is left out.
func (r *reader) seekTail(ctx context.Context) {
	if r.opt.All {
		return
	}
	n := max(0, min(cmp.Or(r.opt.Last, r.opt.Tail, defaultTail), maxTail))
	type place struct {
		order int64
		of    *cursor
	}
	var tail []place
	var marks *cursor
	leaveOut := func(p place) {
		p.of.skip++
		r.marksFrom = max(r.marksFrom, p.order)
	}
	for _, c := range r.cursors {
		if c.file.source == Marks {
			marks = c
			continue
		}
		orders := r.seekLastLines(ctx, c, n+1)
		if len(orders) > n {
			leaveOut(place{orders[0], c})
			orders = orders[1:]
		}
		for _, order := range orders {
			tail = append(tail, place{order, c})
		}
	}
	if r.opt.Last > 0 && len(tail) > n {
		slices.SortStableFunc(tail, func(a, b place) int { return cmp.Compare(a.order, b.order) })
		for _, p := range tail[:len(tail)-n] {
			leaveOut(p)
		}
	}
	if marks != nil {
		r.seekLastLines(ctx, marks, 3*n) // a run has at most three marks
	}
}

// seekLastLines moves c before its last n matching lines, and returns their timestamps. It reads no more
// files than it needs.
func (r *reader) seekLastLines(ctx context.Context, c *cursor, n int) (orders []int64) {
	for back := 1; ; back *= 2 {
		from, count := max(0, len(c.segments)-back), 0
		orders = orders[:0]
		for c.rewindToSegment(from); ctx.Err() == nil; c.dropEmittedText() {
			if !c.readLine() && (r.opt.Follow || !c.completeLastLine()) {
				break
			}
			if !c.complete || !r.matchesFilters(c) {
				continue
			}
			count++
			orders = append(orders, c.order)
			if len(orders) > 2*n {
				orders = append(orders[:0], orders[len(orders)-n:]...)
			}
		}
		if count >= n || from == 0 {
			c.rewindToSegment(from)
			c.skip = max(0, count-n)
			return orders[max(0, len(orders)-n):]
		}
	}
}
