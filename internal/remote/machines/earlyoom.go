package machines

import "context"

// During a slow leak, the kernel rereads the code of all programs for minutes before it kills one. earlyoom shortens that.
// It affects the whole machine, so a machine that already has a node does not get it.

func (m *machine) getsEarlyOOM() bool { return !m.hasNode() && m.fact("lacks-earlyoom") != "" }

func (o *Operator) printEarlyOOMPlan(machines []*machine) {
	o.printForMachines(machines, (*machine).getsEarlyOOM, "",
		" will get earlyoom, which has a process killed just before a lack of memory stalls the machine.")
}

// installEarlyOOM only reports a failure, since a node works without earlyoom. The settings come first, because the package
// starts its service at once.
func (o *Operator) installEarlyOOM(ctx context.Context, m *machine) {
	if !m.getsEarlyOOM() {
		return
	}
	_, err := o.runScript(ctx, m.host, "earlyoom", nil)
	if err == nil {
		err = o.installPackages(ctx, m, []string{"earlyoom"})
	}
	if err != nil && ctx.Err() == nil {
		o.printStep(m, "lacks earlyoom, so a memory leak can stall it: "+err.Error())
	}
}
