package download

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"syscall"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
)

const (
	// maxFirstTries limits the requests for a download that has not begun.
	maxFirstTries = 3
	// maxResumes limits the requests for the rest of a download, and maxStalls how often the server may send nothing. Both
	// counts begin again after each minProgress bytes.
	maxResumes  = 5
	maxStalls   = 2
	minProgress = 64 << 10
)

// Policy says how long to wait for a server.
type Policy struct {
	// StallTimeout is how long a server may send nothing.
	StallTimeout time.Duration
	// Pause is the first pause between two tries. Each later pause is twice as long as the one before.
	Pause time.Duration
}

// DefaultPolicy returns the policy for everything but tests.
func DefaultPolicy() Policy { return Policy{StallTimeout: time.Minute, Pause: time.Second} }

// StatusError is the status of an answer that does not have the file.
type StatusError int

func (e StatusError) Error() string {
	return fmt.Sprintf("the server answers %d %s", int(e), http.StatusText(int(e)))
}

// Temporary reports whether a later request may succeed.
func (e StatusError) Temporary() bool {
	const nginxClosedRequest, cloudflareTimeout = 499, 522
	return slices.Contains([]int{
		http.StatusRequestTimeout, http.StatusTooManyRequests, http.StatusInternalServerError, http.StatusBadGateway,
		http.StatusServiceUnavailable, http.StatusGatewayTimeout, nginxClosedRequest, cloudflareTimeout,
	}, int(e))
}

// Retry calls try again while it fails for a reason that may pass, and returns its last error.
func (p Policy) Retry(ctx context.Context, try func() error) error {
	for tries := 1; ; tries++ {
		err := try()
		if err == nil || tries == maxFirstTries || !isTemporary(err) || isStall(err) && tries >= maxStalls {
			return err
		}
		if !wait.Sleep(ctx, p.Pause<<(tries-1)) {
			return context.Cause(ctx)
		}
	}
}

// temporaryError is implemented by StatusError, and by the errors of package net and of registries.
type temporaryError interface {
	error
	Temporary() bool
}

func isTemporary(err error) bool {
	if _, isTLS := errors.AsType[*TLSError](err); isTLS || errors.Is(err, context.DeadlineExceeded) {
		return false
	}
	broken := []error{io.EOF, io.ErrUnexpectedEOF, syscall.ECONNRESET, syscall.EPIPE, net.ErrClosed}
	if isStall(err) || slices.ContainsFunc(broken, func(other error) bool { return errors.Is(err, other) }) {
		return true
	}
	temporary, found := errors.AsType[temporaryError](err)
	return found && temporary.Temporary()
}

func isStall(err error) bool {
	_, found := errors.AsType[StallError](err)
	return found
}
