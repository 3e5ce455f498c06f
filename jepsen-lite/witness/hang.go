package witness

import (
	"syscall"
	"time"
)

// A witness with Script.Watchdog has WatchdogFlag in its command line. It hangs from HangSignal until ContinueSignal.
const (
	WatchdogFlag   = "-watchdog"
	HangSignal     = syscall.SIGUSR1
	ContinueSignal = syscall.SIGUSR2
)

// watchdogInterval is the time between two heartbeats for the node.
const watchdogInterval = 200 * time.Millisecond

// hang does nothing until ContinueSignal, like a program in a deadlock. Only then does the witness see its stop signal.
func (c *child) hang() error {
	for {
		select {
		case sig := <-c.hangSignals:
			if sig == ContinueSignal {
				return nil
			}
		case line, ok := <-c.testerLines:
			if !ok {
				return errTesterGone
			}
			if err := c.handleTesterCommand(line); err != nil {
				return err
			}
		}
	}
}
