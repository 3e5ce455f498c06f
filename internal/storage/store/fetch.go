package store

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/wire/plan"
)

const (
	maxFetches = 2
	// The delay before the next attempt doubles from minBackoff to maxBackoff.
	minBackoff = 250 * time.Millisecond
	maxBackoff = 15 * time.Second
)

// fetchState is the state of the attempts to fetch one folder. Store.mu guards it.
type fetchState struct {
	// cancel is set while an attempt runs, and source is the node that the attempt is asking.
	cancel context.CancelFunc
	source plan.Peer
	// urgent is the value that plan.Wanted.Urgent had when the attempt began.
	urgent bool
	// failure is the error of the last attempt, and backoff is the delay that followed it.
	failure   error
	backoff   time.Duration
	notBefore time.Time
}

// interrupt ends a running attempt. That does not count as a failure.
func (f *fetchState) interrupt() {
	if f.cancel != nil {
		f.cancel()
	}
}

func (f *fetchState) forgetFailures() { f.failure, f.backoff, f.notBefore = nil, 0, time.Time{} }

// followPlan lets a fetch react at once to a change of its entry in the plan.
func (f *fetchState) followPlan(before, after *plan.Wanted) {
	if before == nil {
		return
	}
	if f.source != (plan.Peer{}) && !slices.Contains(after.Sources, f.source) {
		f.interrupt()
	}
	if after.Urgent && !f.urgent {
		f.interrupt() // the next attempt goes on with the normal priority
	}
	hasNewSource := slices.ContainsFunc(after.Sources, func(p plan.Peer) bool { return !slices.Contains(before.Sources, p) })
	hasHigherPriority := before.Prefetch && !after.Prefetch || after.Urgent && !before.Urgent
	if hasHigherPriority || hasNewSource && !isNoSpace(f.failure) {
		f.forgetFailures()
	}
}

func (f *folderState) reportFetch() plan.Fetch {
	report := plan.Fetch{Folder: f.id}
	if f.damaged {
		report.Damage = f.damage
	}
	if f.build != nil {
		report.Done, report.Total = f.build.total-f.build.missing, f.build.total
	}
	if err := f.fetch.failure; err != nil {
		report.Failed, report.NoSpace = err.Error(), isNoSpace(err)
	}
	if space, ok := errors.AsType[*spaceError](f.fetch.failure); ok && space.lacksBytes() {
		report.Needed, report.Free = space.needed.Bytes, max(space.free.Bytes, 0)
	}
	return report
}

func (s *Store) runFetcher() {
	for s.running.Err() == nil {
		wait.SleepUntilWoken(s.running, s.wakeFetcher, s.startFetches())
	}
}

// startFetches starts the attempts that are due, in the order of the plan. It returns the time until the next
// back-off ends, or 0 if there is none.
func (s *Store) startFetches() (next time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	// rank counts the folders so far that are being fetched, or that wait for their first attempt. A running attempt is
	// interrupted if maxFetches such folders come before it. A folder that waits for a retry does not count, because it
	// could keep failing and hold up the others.
	rank := 0
	for _, f := range s.wanted {
		switch delay := time.Until(f.fetch.notBefore); {
		case f.fetch.cancel != nil:
			if rank >= maxFetches {
				f.fetch.interrupt()
			}
			rank++
		case f.isIntact(), len(f.wanted.Sources) == 0 && !f.damaged:
		case delay > 0:
			if next == 0 || delay < next {
				next = delay
			}
		case s.fetches < maxFetches:
			s.startFetch(f)
			rank++
		case f.fetch.failure == nil:
			rank++
		}
	}
	return next
}

// startFetch starts an attempt. The caller holds s.mu.
func (s *Store) startFetch(f *folderState) {
	ctx, cancel := context.WithCancel(s.running)
	urgent := f.wanted.Urgent
	f.fetch.cancel, f.fetch.urgent = cancel, urgent
	f.holds++
	s.fetches++
	lastFailure := f.fetch.failure
	s.tasks.Go(func() {
		defer cancel()
		err := s.runWithPriority(urgent, func() error { return s.fetchFolder(ctx, f, lastFailure) })
		s.releaseFolder(f)
		s.deleteIfRefused(f, err)
		s.changeState(func() {
			s.fetches--
			f.fetch.cancel, f.fetch.source = nil, plan.Peer{}
			if err != nil && ctx.Err() == nil {
				s.recordFailure(f, err)
			}
		})
	})
}

// recordFailure delays the next attempt. The caller holds s.mu.
func (s *Store) recordFailure(f *folderState, err error) {
	if f.fetch.failure == nil {
		s.log.Warn("cannot fetch shipped files; will try again", "tree", f.id.Tree, "digest", f.id.Digest, "error", err)
	}
	f.fetch.failure = err
	f.fetch.backoff = min(max(2*f.fetch.backoff, minBackoff), maxBackoff)
	f.fetch.notBefore = time.Now().Add(f.fetch.backoff)
}

// fetchFolder makes one attempt, in which it asks each source at most once.
func (s *Store) fetchFolder(ctx context.Context, f *folderState, lastFailure error) error {
	// A folder that still does not fit is not worth reading its manifest again.
	if space, ok := errors.AsType[*spaceError](lastFailure); ok {
		if err := s.previewSpace(ctx, f.id, space.needed); err != nil {
			return err
		}
	}
	b, err := s.openBuild(ctx, f, manifest{})
	switch {
	case errors.Is(err, errNoManifest):
	case err != nil || b == nil:
		return err
	case b.writer.MissingBytes() == 0:
		return s.finishBuild(ctx, f, b)
	}
	var asked []plan.Peer
	var failures []string
	for peer, found := s.nextSource(f, nil); found; peer, found = s.nextSource(f, asked) {
		err := s.fetchFrom(ctx, f, peer)
		if _, blamesSource := errors.AsType[*sourceError](err); !blamesSource || ctx.Err() != nil {
			return err
		}
		asked, failures = append(asked, peer), append(failures, err.Error())
	}
	if len(failures) == 0 {
		return errors.New("no other node is known to have these files")
	}
	return errors.New(strings.Join(failures, "; "))
}

// nextSource returns the best source of the current plan that has not been asked.
func (s *Store) nextSource(f *folderState, asked []plan.Peer) (plan.Peer, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if f.wanted == nil {
		return plan.Peer{}, false
	}
	for _, peer := range f.wanted.Sources {
		if peer.ID != s.config.NodeID && !slices.Contains(asked, peer) {
			f.fetch.source = peer
			return peer, true
		}
	}
	return plan.Peer{}, false
}

// sourceError is a failure after which another source may succeed.
type sourceError struct {
	peer  plan.Peer
	cause error
}

func (e *sourceError) Error() string { return fmt.Sprintf("from %s: %v", e.peer.Name, e.cause) }

// fetchFrom completes a folder from one source.
func (s *Store) fetchFrom(ctx context.Context, f *folderState, peer plan.Peer) error {
	client := NewClient(func(ctx context.Context) (net.Conn, error) { return s.config.Node.DialStore(ctx, peer) })
	defer client.Close()
	client.urgent = s.matchesNow(f, func(f *folderState) bool { return f.fetch.urgent })
	b, err := s.openBuild(ctx, f, manifest{})
	if errors.Is(err, errNoManifest) {
		var m manifest
		err = readFromSource(ctx,
			func(ctx context.Context) (io.ReadCloser, error) { return client.EncodedManifest(ctx, f.id) },
			func(body io.Reader) (err error) {
				m, err = readManifest(body, f.id)
				return err
			})
		if err != nil {
			return &sourceError{peer: peer, cause: err}
		}
		b, err = s.openBuild(ctx, f, m)
	}
	if err != nil || b == nil {
		return err
	}
	if missing := b.writer.Missing(); missing.Len() > 0 {
		err = s.fetchBlocks(ctx, f, b, func(ctx context.Context) (io.ReadCloser, error) { return client.Blocks(ctx, f.id, missing) })
	}
	if err == nil {
		err = s.finishBuild(ctx, f, b)
		if !errors.Is(err, ErrConflict) {
			return err
		}
	}
	if isNoSpace(err) {
		return err
	}
	return &sourceError{peer: peer, cause: err}
}

// fetchBlocks receives the stream that call returns.
func (s *Store) fetchBlocks(ctx context.Context, f *folderState, b *build, call func(context.Context) (io.ReadCloser, error)) error {
	err := readFromSource(ctx, call, func(body io.Reader) error { return s.receiveBlocks(ctx, f, b, body) })
	if errors.Is(err, io.ErrUnexpectedEOF) && !errors.Is(err, folder.ErrBadStream) {
		return errors.New("the stream of blocks was cut off, because that node stopped or its copy is damaged")
	}
	return err
}
