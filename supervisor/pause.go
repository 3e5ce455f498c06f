package supervisor

// This file keeps Child.Heartbeat and Child.Check from ending a life during a pause.

// followPause suspends the checks of c's life when a pause begins, and starts them again when it ends.
func (l *eventLoop) followPause(c *localChild) {
	f := c.life
	if f == nil || f.cancelled || f.isPaused == c.node.IsPaused() {
		return
	}
	f.isPaused = !f.isPaused
	switch {
	case !f.isPaused:
		l.awaitHeartbeat(f)
		l.startCheck(f)
	case f.check != nil && f.check.isRunning:
		f.check.isSuspended = true
		f.check.cancel()
	}
}

// awaitHeartbeat gives a life its whole time for the next heartbeat, if it must send any.
func (l *eventLoop) awaitHeartbeat(f *localLife) {
	if f.child.heartbeat > 0 {
		f.reportHeartbeat()
		f.setTimer(f.child.heartbeat, mailHeartbeatDue)
	}
}
