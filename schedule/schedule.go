package schedule

import (
	"sort"
	"time"

	cron "github.com/netresearch/go-cron"
)

// Schedule is a calendar, an interval, or neither if the job runs only on request.
type Schedule struct {
	zone     *time.Location
	interval time.Duration
	calendar *cron.SpecSchedule // in UTC, which stands for what the clocks of the zone show
	fixed    bool               // it names its hours and minutes
}

// Interval returns the duration of "every"; 0 for other schedules.
func (s *Schedule) Interval() time.Duration { return s.interval }

// Next returns the first due time after a time, from which an interval counts; the zero time if there
// is none.
func (s *Schedule) Next(after time.Time) time.Time {
	switch {
	case s.interval > 0:
		return after.Add(s.interval).In(s.zone)
	case s.calendar == nil:
		return time.Time{}
	}
	lastYear := after.Year() + searchYears
	// Each round searches a period in which the zone has one offset.
	for within := after; within.Year() <= lastYear; {
		start, end := s.period(within)
		offset := s.offset(within)
		from := after.Add(offset)
		last := start.Add(-time.Second)
		if shown := last.Add(s.offset(last)); s.fixed && shown.After(from) {
			from = shown // the clocks were set back, and have shown these times before
		}
		match := s.calendar.Next(from)
		switch due := match.Add(-offset); {
		case match.IsZero():
			return time.Time{}
		case end.IsZero() || due.Before(end):
			return due.In(s.zone)
		case s.fixed && match.Before(end.Add(s.offset(end))):
			return end.In(s.zone) // the clocks leave this time out
		}
		within, after = end, end.Add(-time.Second)
	}
	return time.Time{}
}

// period returns bounds around t between which the offset of the zone does not change.
func (s *Schedule) period(t time.Time) (start, end time.Time) {
	start, end = t.In(s.zone).ZoneBounds()
	if !end.IsZero() && !end.After(t) { // ZoneBounds ends a leap year a day early
		end = end.Add(24 * time.Hour)
	}
	return start, end
}

func (s *Schedule) offset(t time.Time) time.Duration {
	_, seconds := t.In(s.zone).Zone()
	return time.Duration(seconds) * time.Second
}

// Latest returns the last due time that is not after now. first is a due time that is not.
func (s *Schedule) Latest(first, now time.Time) time.Time {
	if s.interval > 0 {
		return now.Add(-(now.Sub(first) % s.interval)).In(s.zone)
	}
	at := func(seconds int) time.Time { return time.Unix(first.Unix()+int64(seconds), 0).In(s.zone) }
	return at(sort.Search(int(now.Unix()-first.Unix()), func(i int) bool {
		next := s.Next(at(i))
		return next.IsZero() || next.After(now)
	}))
}
