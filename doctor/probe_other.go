//go:build !linux

package doctor

import (
	"errors"
	"syscall"
)

// setDontFragment is needed only by nodes. Elsewhere this package only compares their reports.
func setDontFragment(string, string, syscall.RawConn) error { return errors.ErrUnsupported }
