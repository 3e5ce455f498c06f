package witness

import (
	"time"

	"github.com/selfware/selfware/internal/test/faults"
)

// watchdogInterval is the time between two heartbeats for the node.
const watchdogInterval = 200 * time.Millisecond

// hang does nothing until faults.ContinueSignal, like a program in a deadlock. Only then does the witness see its stop signal.
func (c *child) hang() error {
	for {
		select {
		case sig := <-c.hangSignals:
			if sig == faults.ContinueSignal {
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
