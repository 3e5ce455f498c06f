package replay

import (
	"errors"
	"fmt"
	"path/filepath"
	"strconv"
	"time"

	"github.com/selfware/selfware/fsm"
)

// Point is a position in a log, given as an index or a time. The zero value is the end of the log.
type Point struct {
	index         uint64
	time          time.Time
	timeOfDayOnly bool // the time has no date
}

// ParsePoint parses a log index, a time of day, or a date with a time. A time without a zone is in zone.
func ParsePoint(text string, zone *time.Location) (Point, error) {
	if index, err := strconv.ParseUint(text, 10, 64); text == "" || err == nil && index > 0 {
		return Point{index: index}, nil
	}
	for _, layout := range []string{"15:04", time.TimeOnly, "2006-01-02 15:04", time.DateTime, time.RFC3339} {
		if t, err := time.ParseInLocation(layout, text, zone); err == nil {
			return Point{time: t, timeOfDayOnly: t.Year() == 0}, nil
		}
	}
	return Point{}, errors.New(`write a time such as 03:12 or "2029-03-25 03:12:40", or a log index`)
}

// idleAfterLastEntry is how far past the last entry a time of day may lie and still mean the same day. A
// log gets no entries while nothing happens.
const idleAfterLastEntry = time.Hour

// lastOccurrence returns the last moment that has the point's time of day, in a log that ends at end.
func (p Point) lastOccurrence(end time.Time) time.Time {
	end = end.Add(idleAfterLastEntry).In(p.time.Location())
	t := time.Date(end.Year(), end.Month(), end.Day(), p.time.Hour(), p.time.Minute(), p.time.Second(), 0, end.Location())
	if t.After(end) {
		return t.AddDate(0, 0, -1)
	}
	return t
}

var errPointReached = errors.New("the point is reached")

// StateAt returns the state at a point of a log, and the cluster time of that point.
func StateAt(cfg Config, at Point) (m *fsm.Machine, now time.Duration, err error) {
	if at.timeOfDayOnly {
		if m, _, err = StateAt(cfg, Point{}); err != nil {
			return nil, 0, err
		}
		m.View(func(v fsm.View) { at.time = at.lastOccurrence(time.UnixMilli(v.Wall())) })
	}
	beyond := func(index uint64, wall int64) bool {
		return at.index > 0 && index > at.index || !at.time.IsZero() && wall > at.time.UnixMilli()
	}
	m = fsm.New()
	var next Line // the first entry beyond the point
	err = readLog(cfg, m, func(index uint64, data []byte) error {
		if e, err := fsm.DecodeEntry(data); err == nil && beyond(index, e.Wall) {
			next = Line{Index: index, Wall: e.Wall}
			return errPointReached
		}
		_, err := m.Apply(index, data)
		return err
	})
	if err != nil && !errors.Is(err, errPointReached) {
		return nil, 0, err
	}
	var last Line
	m.View(func(v fsm.View) { last = Line{Index: v.Index(), Wall: v.Wall(), Time: v.Clock()} })
	switch {
	case last.Index == 0 && next.Index == 0:
		return nil, 0, errors.New("cannot replay: the log is empty; use the data dir of a voter")
	case last.Index == 0:
		return nil, 0, outOfRangeError("begins", next)
	case beyond(last.Index, last.Wall):
		return nil, 0, outOfRangeError("begins, after its last snapshot,", last)
	case next.Index == 0 && at.index > last.Index:
		return nil, 0, outOfRangeError("ends", last)
	case !at.time.IsZero():
		last.Time += at.time.Sub(time.UnixMilli(last.Wall))
	}
	return m, last.Time, nil
}

func outOfRangeError(beginsOrEnds string, at Line) error {
	return fmt.Errorf("cannot show that moment: the log %s with index %d, at %s", beginsOrEnds, at.Index, time.UnixMilli(at.Wall).Format("2006-01-02 15:04:05.000 MST"))
}

// LastState returns the state after the last entry in the log of a stopped node. It works even if the
// node's settings are damaged.
func LastState(dir string) (*fsm.Machine, error) {
	m := fsm.New()
	return m, readLog(Config{Log: filepath.Join(dir, "raft", "raft.db")}, m, func(index uint64, data []byte) error {
		_, err := m.Apply(index, data)
		return err
	})
}
