package local

import (
	"context"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/storage/mirror/drbd"
)

// shareLeaseWithGuard keeps the guard's copy of the lease current. It must never wait for a disk or a device.
func (n *Node) shareLeaseWithGuard(ctx context.Context) {
	for pause := watchInterval; wait.Sleep(ctx, pause); {
		pause = time.Second
		if len(n.listLoops()) > 0 {
			drbd.ExtendLease(n.cfg.LeaseEnd())
			pause = watchInterval
		}
	}
}
