package notify

import (
	"encoding/json"
	"errors"
	"slices"
	"time"

	"github.com/selfware/selfware/view"
)

const (
	// A problem begins and ends when the list has said so for that long. A new leader may need a moment
	// to know all that the last one knew.
	beginAfter = time.Second
	endAfter   = 10 * time.Second
	// The pause after a failed post doubles. A message is given up after a day.
	firstRetry = 2 * time.Second
	lastRetry  = 2 * time.Minute
	giveUp     = 24 * time.Hour
	maxEntries = 200
)

// entry is an alert that has not ended, or whose end is not posted yet.
type entry struct {
	Alert
	// Due is since when its beginning or its end waits to be posted; zero: nothing waits.
	Due time.Time `json:"due,omitzero"`
}

// Outbox has what one receiver was told, and what it is still to be told. One goroutine may use it.
type Outbox struct {
	entries []entry
	save    func(string) error
	saved   string

	differs map[string]time.Time // by id: since when the list says otherwise than the entries
	posted  time.Time
	retryAt time.Time
	pause   time.Duration
}

// Open goes on with what save was given last, by this node or another.
func Open(saved string, save func(string) error) *Outbox {
	o := &Outbox{save: save, saved: saved}
	if json.Unmarshal([]byte(saved), &o.entries) != nil {
		o.entries = nil // what is wrong is then told anew
	}
	return o
}

// Empty tells whether there is nothing to post or to end.
func (o *Outbox) Empty() bool { return len(o.entries) == 0 }

// Waiting returns the number of messages that are not posted yet.
func (o *Outbox) Waiting() int { return len(o.alerts(false)) }

// Update compares the outbox with the problems that there are now. None ends unless the list is complete.
func (o *Outbox) Update(problems []view.Problem, complete bool, now time.Time) {
	before, present := o.differs, make(map[string]bool)
	o.differs = make(map[string]time.Time)
	lasted := func(id string, d time.Duration) bool {
		since, known := before[id]
		if !known {
			since = now
		}
		if now.Sub(since) < d {
			o.differs[id] = since
		}
		return now.Sub(since) >= d
	}
	for i := range problems {
		if p := &problems[i]; p.Severity == view.Act {
			id := idOf(p)
			present[id] = true
			if !slices.ContainsFunc(o.entries, func(e entry) bool { return e.ID == id && e.Ended.IsZero() }) && lasted(id, beginAfter) {
				o.begin(entry{alertOf(p, now), now})
			}
		}
	}
	for i := range o.entries {
		if e := &o.entries[i]; complete && e.Ended.IsZero() && !present[e.ID] && lasted(e.ID, endAfter) {
			e.Ended, e.Due = before[e.ID].UTC(), now
		}
	}
}

// begin adds an entry. It replaces an earlier one of the same problem; in a full outbox, the oldest that has ended.
func (o *Outbox) begin(next entry) {
	o.entries = slices.DeleteFunc(o.entries, func(e entry) bool { return e.ID == next.ID })
	if i := slices.IndexFunc(o.entries, func(e entry) bool { return !e.Ended.IsZero() }); i >= 0 && len(o.entries) >= maxEntries {
		o.entries = slices.Delete(o.entries, i, i+1)
	}
	if len(o.entries) < maxEntries {
		o.entries = append(o.entries, next)
	}
}

// Flush calls post with what is due, if anything is.
func (o *Outbox) Flush(format string, now time.Time, post func([]Alert) error) {
	o.settle(func(e *entry) bool { return now.Sub(e.Due) > giveUp })
	repeats := format == Alertmanager
	if due := o.Waiting() > 0 || repeats && !o.Empty() && now.Sub(o.posted) >= repeatEvery; !due || now.Before(o.retryAt) {
		return
	}
	if err := post(o.alerts(repeats)); err != nil {
		o.pause = min(max(2*o.pause, firstRetry), lastRetry)
		o.retryAt = now.Add(o.pause)
		if refused, is := errors.AsType[*refusedError](err); is {
			o.retryAt = now.Add(max(o.pause, refused.retryAfter))
		}
		return
	}
	o.posted, o.pause = now, 0
	o.settle(func(*entry) bool { return true })
}

func (o *Outbox) alerts(all bool) (alerts []Alert) {
	for _, e := range o.entries {
		if all || !e.Due.IsZero() {
			alerts = append(alerts, e.Alert)
		}
	}
	return alerts
}

// settle ends the wait of entries, and saves the outbox. If that fails it is tried again, and posts go on
// meanwhile: a cluster that cannot write has all the more to tell.
func (o *Outbox) settle(done func(*entry) bool) {
	for i := range o.entries {
		if e := &o.entries[i]; done(e) {
			e.Due = time.Time{}
		}
	}
	o.entries = slices.DeleteFunc(o.entries, func(e entry) bool { return e.Due.IsZero() && !e.Ended.IsZero() })
	var text []byte
	if !o.Empty() {
		text, _ = json.Marshal(o.entries) // only texts and times
	}
	if string(text) != o.saved && o.save(string(text)) == nil {
		o.saved = string(text)
	}
}
