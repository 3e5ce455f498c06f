package logs

import (
	"cmp"
	"context"
	"fmt"
	"slices"
)

// wanted applies the filters to the present line of c.
func (r *reader) wanted(c *cursor) bool {
	switch o := &r.opt; {
	case c.file.source == Marks && c.order < r.marksFrom,
		!o.Since.IsZero() && (c.record.stamp == 0 || c.record.time().Before(o.Since)),
		o.Run != 0 && int(c.record.number) != o.Run,
		o.Epoch != 0 && c.record.epoch != o.Epoch:
		return false
	}
	return r.opt.Grep == nil || r.opt.Grep.Match(c.text)
}

// findRun turns a run that is counted from the end into its number. Under the lock of the log.
func (r *reader) findRun() error {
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

// seekTail sets all cursors to the lines to begin with. Marks do not count as lines: those are
// shown that are not older than a line which is left out.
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
	leaveOut := func(p place) { p.of.skip, r.marksFrom = p.of.skip+1, max(r.marksFrom, p.order) }
	for _, c := range r.cursors {
		if c.file.source == Marks {
			marks = c
			continue
		}
		orders := r.seek(ctx, c, n+1)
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
		r.seek(ctx, marks, 3*n) // so many have n runs at most
	}
}

// seek sets c before its last n wanted lines, and returns their stamps. It reads only as many files
// as it takes.
func (r *reader) seek(ctx context.Context, c *cursor, n int) (orders []int64) {
	for back := 1; ; back *= 2 {
		from, count := max(0, len(c.segments)-back), 0
		orders = orders[:0]
		for c.rewind(from); ctx.Err() == nil; c.advance() {
			if !c.fill() && (r.opt.Follow || !c.finish()) {
				break
			}
			if !c.whole || !r.wanted(c) {
				continue
			}
			if count, orders = count+1, append(orders, c.order); len(orders) > 2*n {
				orders = append(orders[:0], orders[len(orders)-n:]...)
			}
		}
		if count >= n || from == 0 {
			c.rewind(from)
			c.skip = max(0, count-n)
			return orders[max(0, len(orders)-n):]
		}
	}
}
