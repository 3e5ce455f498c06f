package core

import (
	"testing"

	"github.com/selfware/selfware/internal/base/release"
)

func TestRemovedWorkerIsNoLongerRetried(t *testing.T) {
	p := newPlayerAt(t, release.Level, "t max=0\n  a on_exhausted=10s retry_max=1m\n  b", "boot", "crash t/a")
	p.expect("1", len(p.tree.retries.retrying))
	p.edit("t max=0\n  b")
	p.expect("0", len(p.tree.retries.retrying))
}
