package machines

import (
	"context"
	"fmt"
)

// A node reserves memory in its own cgroup, but the kernel respects that only if the node's unit and slice reserve it too (P26).

func (m *machine) lacksReserve() bool { return len(m.facts["unreserved"]) > 0 }

func (o *Operator) printReservePlan(machines []*machine) {
	o.printForMachines(machines, (*machine).lacksReserve, "",
		" will get a memory reserve (MemoryMin=256M), which protects the node from a child that leaks memory.")
}

// installReserve installs the memory reserve where it is missing. It restarts nothing.
func (o *Operator) installReserve(ctx context.Context, machines ...*machine) error {
	for _, m := range selectMachines(machines, (*machine).lacksReserve) {
		o.printStep(m, "installing the memory reserve")
		if _, err := o.runScript(ctx, m.host, "reserve", nil, m.facts["unreserved"]...); err != nil {
			return fmt.Errorf("cannot install the memory reserve on %w", err)
		}
	}
	return nil
}
