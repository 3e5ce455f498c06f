package nemesis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/jepsen-lite/lab"
)

var noFault = faultKind{
	name: "none", line: "control: no fault at all; what fails now is not the fault's doing", target: All,
	inject: func(_ context.Context, s *injection) error {
		s.nodes = nil
		s.setDescription("nothing")
		s.updateTraits(func(t *Traits) { t.Benign = true })
		s.addEvidence("controls", 1)
		return nil
	},
}

// allKinds returns all nemeses except mixed, which chooses among them.
func allKinds() []faultKind {
	return slices.Concat([]faultKind{noFault}, killFaults, pauseFaults, partitionFaults, slowNetworkFaults, diskFaults, []faultKind{hungDisk, hungChild}, clockFaults, restartFaults, machineFaults, portFaults, loadFaults)
}

// List returns all nemeses, sorted by name.
func List() []Nemesis {
	all := []Nemesis{mixed{}}
	for _, k := range allKinds() {
		all = append(all, k)
	}
	slices.SortFunc(all, func(a, b Nemesis) int { return strings.Compare(a.Name(), b.Name()) })
	return all
}

// Find returns the nemesis with the given name.
func Find(name string) (Nemesis, error) {
	for _, n := range List() {
		if n.Name() == name {
			return n, nil
		}
	}
	return nil, fmt.Errorf("there is no nemesis %q", name)
}

// Restore removes all faults from a lab and starts the nodes that are down. It returns their names, so
// that the caller can notice nodes that no fault brought down.
func Restore(ctx context.Context, l lab.Lab) (started []string, err error) {
	var errs []error
	if net := l.Network(); net != nil {
		errs = append(errs, net.Heal())
	}
	for _, n := range l.Nodes() {
		if n.Left() {
			continue
		}
		errs = append(errs, lab.ResumeDisk(n))
		if d := n.Disk(); d != nil {
			errs = append(errs, d.Free())
		}
		if c := n.Clock(); c != nil {
			errs = append(errs, c.Set(lab.ClockFault{}))
		}
		if _, down := n.Keeper(); down != nil {
			started = append(started, n.Name())
			errs = append(errs, n.Start(ctx))
			continue
		}
		errs = append(errs, n.Thaw())
	}
	return started, errors.Join(errs...)
}
