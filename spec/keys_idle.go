package spec

import (
	"time"

	"github.com/selfware/selfware/tree"
)

func idleEntry() entry[draft] {
	return bind(entry[draft]{name: "idle", workerOnly: true, field: "Program.Idle", examples: []any{"15m"},
		doc: "Stops the program when its ports have had no connection for this long. The next client waits while it starts again. With 0s it never sleeps."},
		durationKind(0, maxDuration), 0, func(d *draft) *time.Duration { return &d.program.Idle })
}

// checkIdle reports the key idle on a worker that no client could wake, or that has several instances behind one address.
func (c *checker) checkIdle(d *draft) {
	if d.program.Idle == 0 || d.program.Func != "" { // checkFuncKeys has reported it for a function
		return
	}
	at, worker := d.nodeFor("idle"), d.toSpec()
	switch worker.FindIdleConflict() {
	case tree.IdleWithJob:
		c.addError(at, "leave it out", "a job cannot have idle, because it has a process only while a run is due")
	case tree.IdleWithEachNode:
		c.addError(at, "leave one of them out", "idle cannot be used with each_node, whose instances share an address")
	case tree.IdleWithoutPort:
		c.addError(at, "declare its port in ports, or leave idle out", "idle needs a TCP port, because only a client of a declared port wakes the program")
	case tree.IdleWithInstances:
		c.addError(at, "use a single worker or a named pool, or leave idle out", "idle cannot be used for several instances behind one address")
	}
}
