package console

import (
	"context"
	"os"
	"syscall"
	"time"

	"github.com/selfware/selfware/internal/cli/tty"
)

// CancelableStdin reads standard input until its context ends. It polls first, because nothing could
// interrupt a blocked read.
type CancelableStdin struct{ context.Context }

// Read implements io.Reader.
func (ctx CancelableStdin) Read(p []byte) (int, error) {
	for ctx.Err() == nil {
		if ready, _ := tty.WaitForInput(50*time.Millisecond, syscall.Stdin); ready {
			return os.Stdin.Read(p)
		}
	}
	return 0, ctx.Err()
}
