package schedule

import (
	"sort"
	"time"

	cron "github.com/netresearch/go-cron"
)

// Schedule is a calendar, an interval, or neither if the job runs only on request.
type Schedule struct {
	zone         *time.Location
	interval     time.Duration
	calendar     *cron.SpecSchedule // in UTC, which stands for the local time of the zone
	hasFixedTime bool               // the schedule has no wildcard in its hour or minute
}

// Interval returns the duration of "every"; 0 for other schedules.
func (s *Schedule) Interval() time.Duration { return s.interval }

// Next returns the first due time after the given time, or the zero time if there is no such due time.
// An interval counts from the given time.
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
		start, end := s.zoneBounds(within)
		offset := s.zoneOffset(within)
		from := after.Add(offset)
		last := start.Add(-time.Second)
		if shown := last.Add(s.zoneOffset(last)); s.hasFixedTime && shown.After(from) {
			from = shown // the clocks were set back, and have shown these times before
		}
		match := s.calendar.Next(from)
		switch due := match.Add(-offset); {
		case match.IsZero():
			return time.Time{}
		case end.IsZero() || due.Before(end):
			return due.In(s.zone)
		case s.hasFixedTime && match.Before(end.Add(s.zoneOffset(end))):
			return end.In(s.zone) // the clocks skip this time
		}
		within, after = end, end.Add(-time.Second)
	}
	return time.Time{}
}

// zoneBounds returns bounds around t between which the offset of the zone does not change.
func (s *Schedule) zoneBounds(t time.Time) (start, end time.Time) {
	start, end = t.In(s.zone).ZoneBounds()
	if !end.IsZero() && !end.After(t) { // ZoneBounds ends a leap year a day early
		end = end.Add(24 * time.Hour)
	}
	return start, end
}

func (s *Schedule) zoneOffset(t time.Time) time.Duration {
	_, seconds := t.In(s.zone).Zone()
	return time.Duration(seconds) * time.Second
}

// Latest returns the last due time at or before now. first must be a due time at or before now.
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
