package keeper

import (
	"time"

	"github.com/selfware/selfware/internal/process/keeper/wire"
)

// This file freezes children for a backup. The keeper does it, and not the agent, so that a child is thawed in time even
// if the agent hangs or dies. SIGKILL works on a frozen child, so its lease still ends it.

// freezeChild freezes all processes of c until a wire.BootTime. If that fails, the agent finds that they are not frozen.
// The caller holds mu.
func (l *processTable) freezeChild(c *proc, until time.Duration) {
	l.thawChild(c)
	left := until - wire.BootTime()
	if c.ended || c.group == "" || left <= 0 {
		return
	}
	var timer *time.Timer
	timer = time.AfterFunc(left, func() {
		l.lock()
		defer l.mu.Unlock()
		if c.thawTimer == timer {
			l.thawChild(c)
		}
	})
	c.thawTimer = timer
	_ = writeCgroupFile(c.group, "cgroup.freeze", "1")
}

// thawChild lets c run again if it is frozen. The caller holds mu.
func (l *processTable) thawChild(c *proc) {
	if c.thawTimer != nil {
		c.thawTimer.Stop()
		c.thawTimer = nil
		_ = writeCgroupFile(c.group, "cgroup.freeze", "0") // the cgroup is gone if the child has ended
	}
}

// thawAll is called when the agent that has frozen children is gone. The caller holds mu.
func (l *processTable) thawAll() {
	for _, c := range l.byPID {
		l.thawChild(c)
	}
}
