package upload

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/base/wait"
)

const (
	// retryTimeout is how long temporary errors are retried while there is no progress.
	retryTimeout = time.Minute
	// minAttempts is how many attempts are made even if each takes longer than that.
	minAttempts                  = 5
	minRetryDelay, maxRetryDelay = 50 * time.Millisecond, 2 * time.Second
)

// temporaryError is an error after which another attempt may succeed.
type temporaryError struct {
	text  string
	cause error
}

func (e *temporaryError) Error() string { return e.text }
func (e *temporaryError) Unwrap() error { return e.cause }

func isTemporaryCode(code string) bool {
	return slices.Contains([]string{apitype.CodeBusy, apitype.CodeNoLeader, apitype.CodeUncertain, apitype.CodeUnreachable, apitype.CodeConflict}, code)
}

// hasCode reports whether err is an answer of the API with this code.
func hasCode(err error, code string) bool {
	p, answered := errors.AsType[*apitype.Problem](err)
	return answered && p.Code == code
}

// Retry calls attempt until it succeeds, or fails with an error that is not a temporary error of a Remote. It gives up
// when attempts have failed for a minute. An attempt that reports progress starts that minute again.
func Retry(ctx context.Context, attempt func() (progress bool, err error)) error {
	var failingSince time.Time
	failures := 0
	for delay := minRetryDelay; ; delay = min(2*delay, maxRetryDelay) {
		progress, err := attempt()
		_, temporary := errors.AsType[*temporaryError](err)
		if !temporary {
			return err
		}
		if progress || failingSince.IsZero() {
			failingSince, failures, delay = time.Now(), 0, minRetryDelay
		}
		failures++
		if failures >= minAttempts && time.Since(failingSince) >= retryTimeout {
			return fmt.Errorf("%w (tried for %s)", err, textutil.Duration(time.Since(failingSince).Round(time.Second)))
		}
		if !wait.Sleep(ctx, delay) {
			return err
		}
	}
}
