package notify

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/selfware/selfware/view"
)

const (
	// An alert fires after its problem has been critical for fireAfter, and is resolved after the problem
	// has been absent for resolveAfter. A new leader may need a moment to learn everything that the
	// previous leader knew.
	fireAfter    = time.Second
	resolveAfter = 10 * time.Second
	// The delay after a failed post doubles from minRetryDelay to maxRetryDelay. A message is dropped
	// after giveUpAfter.
	minRetryDelay = 2 * time.Second
	maxRetryDelay = 2 * time.Minute
	giveUpAfter   = 24 * time.Hour
	maxEntries    = 200
)

// entry is an alert that is still firing, or whose resolution has not been posted yet.
type entry struct {
	Alert
	// Due is the time since which a firing or resolved message has been waiting to be posted. It is zero
	// if no message is waiting.
	Due time.Time `json:"due,omitzero"`
	// Warning is true while the problem is not critical. The alert is posted again when it becomes critical.
	Warning bool `json:"warning,omitempty"`

	rejection rejection
}

// Outbox tracks which alerts one receiver has received, and which must still be posted. It is not safe
// for concurrent use.
type Outbox struct {
	entries []entry
	save    func(string) error
	saved   string

	differsSince map[string]time.Time // by alert id: since when the list of problems has disagreed with entries
	lastPosted   time.Time
	retry        backoff // delays all posts
}

// Open restores an outbox from saved, the text that was last passed to save on this or another node.
func Open(saved string, save func(string) error) *Outbox {
	o := &Outbox{save: save, saved: saved}
	if json.Unmarshal([]byte(saved), &o.entries) != nil {
		o.entries = nil // current problems are then posted again
	}
	return o
}

// Empty reports whether the outbox has no firing alert and no message to post.
func (o *Outbox) Empty() bool { return len(o.entries) == 0 }

// Waiting returns the number of messages that are not posted yet.
func (o *Outbox) Waiting() (count int) {
	for _, e := range o.entries {
		if !e.Due.IsZero() {
			count++
		}
	}
	return count
}

// Update fires and resolves alerts to match the current problems. It resolves no alert unless complete
// is true, which means that problems lists every critical problem.
func (o *Outbox) Update(problems []view.Problem, complete bool, now time.Time) {
	before, list := o.differsSince, indexProblems(problems)
	o.differsSince = make(map[string]time.Time)
	lasted := func(id string, d time.Duration) bool {
		since, known := before[id]
		if !known {
			since = now
		}
		if now.Sub(since) < d {
			o.differsSince[id] = since
		}
		return now.Sub(since) >= d
	}
	for i := range problems {
		p := &problems[i]
		id := alertID(p)
		firing := slices.IndexFunc(o.entries, func(e entry) bool { return e.ID == id && e.Ended.IsZero() })
		isCritical := p.Severity == view.Act
		switch {
		case firing < 0:
			if delay := postDelay(p); delay > 0 && lasted(id, delay) {
				o.addEntry(entry{Alert: newAlert(p, before[id], now), Due: now, Warning: !isCritical})
			}
		case isCritical && o.entries[firing].Warning && lasted(id+" is worse", fireAfter):
			o.addEntry(entry{Alert: newAlert(p, o.entries[firing].Since, now), Due: now})
		case !isCritical && lasted(id+" is better", resolveAfter):
			o.entries[firing].Warning = true
		}
	}
	for i := range o.entries {
		if e := &o.entries[i]; complete && e.Ended.IsZero() && list.showsEndOf(&e.Alert) && lasted(e.ID, resolveAfter) {
			e.Ended, e.Due = before[e.ID].UTC(), now
		}
	}
}

// addEntry adds an entry, replacing an earlier entry for the same problem. If the outbox is full, it
// evicts the oldest resolved entry. If there is no resolved entry, the new entry is dropped.
func (o *Outbox) addEntry(next entry) {
	o.entries = slices.DeleteFunc(o.entries, func(e entry) bool { return e.ID == next.ID })
	if i := slices.IndexFunc(o.entries, func(e entry) bool { return !e.Ended.IsZero() }); i >= 0 && len(o.entries) >= maxEntries {
		o.entries = slices.Delete(o.entries, i, i+1)
	}
	if len(o.entries) < maxEntries {
		o.entries = append(o.entries, next)
	}
}

// markDoneAndSave marks the entries that match isDone as no longer due, removes those of them that are
// resolved, and saves the outbox. If saving fails, the next call tries again. Posting continues
// meanwhile, because alerts matter most when the cluster cannot write.
func (o *Outbox) markDoneAndSave(isDone func(*entry) bool) {
	for i := range o.entries {
		if e := &o.entries[i]; isDone(e) {
			e.Due, e.rejection = time.Time{}, rejection{}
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
