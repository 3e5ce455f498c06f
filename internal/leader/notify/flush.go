package notify

import (
	"errors"
	"slices"
	"time"
)

// This file decides which alerts go into which post. All alerts that are due go into one post. If the receiver rejects its
// content, they are posted in halves, and so on. An alert that is rejected alone is retried alone, and delays no other alert.

// maxPostsPerFlush keeps the parts of a message within the rate limits of chat services.
const maxPostsPerFlush = 4

// rejection is set for an entry whose last post the receiver has rejected. It is not stored; a new leader finds it out again.
type rejection struct {
	// maxAlerts is how many alerts the next post with this entry may have.
	maxAlerts int
	// retry is set once the entry has been rejected alone.
	retry backoff
}

// backoff delays the next attempt after a failed post.
type backoff struct {
	err   error
	delay time.Duration
	until time.Time
}

func (b *backoff) recordFailure(err error, now time.Time) {
	b.err, b.delay = err, min(max(2*b.delay, minRetryDelay), maxRetryDelay)
	b.until = now.Add(max(b.delay, requestedDelay(err)))
}

// requestedDelay returns how long the receiver has asked to wait before the next post, or 0.
func requestedDelay(err error) time.Duration {
	if refused, is := errors.AsType[*refusedError](err); is {
		return refused.retryAfter
	}
	return 0
}

// Flush calls post with the alerts that are due, if there are any. If a Receiver answers 400 or 413, Flush posts fewer
// alerts at once. An alert that is refused alone is also tried with only a short headline.
func (o *Outbox) Flush(format string, now time.Time, post func([]Alert) error) {
	o.markDoneAndSave(func(e *entry) bool { return !e.Due.IsZero() && now.Sub(e.Due) > giveUpAfter })
	for range maxPostsPerFlush {
		batch := o.nextBatch(format == Alertmanager, now)
		if len(batch) == 0 || now.Before(o.retry.until) {
			return
		}
		err := postBatch(batch, post)
		if err != nil && !isContentRejected(err) {
			o.retry.recordFailure(err, now)
			return
		}
		o.retry = backoff{until: now.Add(requestedDelay(err))}
		if batch[0].rejection.maxAlerts == 0 {
			o.lastPosted = now
		}
		if err == nil {
			o.markDoneAndSave(func(e *entry) bool { return slices.Contains(batch, e) })
			continue
		}
		for _, e := range batch {
			e.rejection.maxAlerts = min((len(batch)+1)/2, maxSlackAlerts) // so that no alert is only counted
		}
		if len(batch) == 1 {
			batch[0].rejection.retry.recordFailure(err, now)
			return
		}
	}
}

// nextBatch returns the entries for the next post: those that have not been rejected, or else a part of the others. If repeats
// is true, alerts that the receiver already has are posted again.
func (o *Outbox) nextBatch(repeats bool, now time.Time) []*entry {
	var fresh, rejected []*entry
	isDue := repeats && now.Sub(o.lastPosted) >= repeatEvery
	for i := range o.entries {
		switch e := &o.entries[i]; {
		case now.Before(e.rejection.retry.until):
		case e.rejection.maxAlerts > 0:
			rejected = append(rejected, e)
		case repeats || !e.Due.IsZero():
			fresh, isDue = append(fresh, e), isDue || !e.Due.IsZero()
		}
	}
	if isDue && len(fresh) > 0 {
		return fresh
	}
	if len(rejected) == 0 {
		return nil
	}
	slices.SortStableFunc(rejected, func(a, b *entry) int { return a.rejection.retry.until.Compare(b.rejection.retry.until) })
	size := rejected[0].rejection.maxAlerts
	rejected = slices.DeleteFunc(rejected, func(e *entry) bool { return e.rejection.maxAlerts < size })
	return rejected[:min(size, len(rejected))]
}

// postBatch posts the alerts of entries. If the receiver keeps rejecting a single alert, it also tries a short form.
func postBatch(batch []*entry, post func([]Alert) error) error {
	alerts := make([]Alert, len(batch))
	for i, e := range batch {
		alerts[i] = e.Alert
	}
	err := post(alerts)
	if isContentRejected(err) && requestedDelay(err) == 0 && batch[0].rejection.retry.err != nil {
		return post([]Alert{alerts[0].shortened()})
	}
	return err
}

// whyRejected returns the error for a waiting alert that the receiver has rejected alone, or "".
func (o *Outbox) whyRejected() string {
	for _, e := range o.entries {
		if err := e.rejection.retry.err; err != nil {
			return err.Error()
		}
	}
	return ""
}
