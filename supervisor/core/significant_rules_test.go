package core

import (
	"strings"
	"testing"
)

func TestOnlyASignificantChildShutsDownItsSupervisor(t *testing.T) {
	p := newPlayerAt(t, 8, "t auto_shutdown=any\n  a transient significant\n  b transient", "boot", "exit t/b")
	p.expect("running", p.tree.Status())
	p.play("exit t/a")
	p.expect("finished", p.tree.Status())
}

func TestAutoShutdownWaitsForASignificantSupervisor(t *testing.T) {
	const spec = "t auto_shutdown=all\n  a transient significant\n  g supervisor transient significant\n    b"
	p := newPlayerAt(t, 8, spec, "boot", "exit t/a")
	p.expect("running", p.tree.Status())

	p = newPlayerAt(t, 8, spec, "boot", "stop t/g", "settle")
	decisions := p.try("exit t/a")
	p.expect("finished true", p.tree.Status(), strings.Contains(decisions, "it was the last significant child"))
}
