package journal

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"syscall"
	"testing"
)

// TestIsAbsence: a node that has gone, or is not there yet, is told from one that refuses, by the errors that
// the system and Go have for it.
func TestIsAbsence(t *testing.T) {
	for _, err := range []error{
		io.EOF, io.ErrUnexpectedEOF, net.ErrClosed, context.Canceled, os.ErrDeadlineExceeded, syscall.ECONNREFUSED, syscall.ECONNRESET,
		syscall.EPIPE, syscall.EHOSTUNREACH, syscall.ENETUNREACH,
	} {
		if text := fmt.Errorf("cannot send: %w", &net.OpError{Op: "write", Net: "tcp", Err: err}).Error(); !IsAbsence(text) {
			t.Errorf("%s: not taken for an absence", text)
		}
	}
	for _, err := range []error{errors.New(""), errors.New("the cluster key is wrong"), syscall.ENOSPC} {
		if IsAbsence(err.Error()) {
			t.Errorf("%v: taken for an absence", err)
		}
	}
}
