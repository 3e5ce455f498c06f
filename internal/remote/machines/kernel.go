package machines

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/textutil"
)

// printModulesPlan names the packages that installModules will install.
func (o *Operator) printModulesPlan(machines []*machine) {
	for _, m := range machines {
		if names := m.facts["modules"]; len(names) > 0 {
			o.printLine(m.node.Name + " will get " + strings.Join(names, " ") + ", for DRBD.")
		}
	}
}

// installModules installs the packages with DRBD for the running kernel and for later kernels. It tries each by itself,
// and only warns, because some kernels have no such package.
func (o *Operator) installModules(ctx context.Context, m *machine) {
	for _, name := range m.facts["modules"] {
		if err := o.installPackages(ctx, m, []string{name}); err != nil && ctx.Err() == nil {
			o.printStep(m, "may lack DRBD, which mirrors need, now or after a kernel update: "+err.Error())
		}
	}
}

// prepareNextKernel installs DRBD for the next boot. It returns an error if a cluster with mirrors would lose DRBD there.
func (o *Operator) prepareNextKernel(ctx context.Context, m *machine, s clusterState) error {
	o.installModules(ctx, m)
	m, err := o.inspectMachine(ctx, m.host)
	if err != nil || m.fact("loses-drbd") == "" {
		return err
	}
	problem := "its next kernel, " + textutil.BlankUnprintable(m.fact("loses-drbd")) + ", lacks DRBD 8.4, which mirrors need"
	if slices.ContainsFunc(s.volumes, func(v apitype.Volume) bool { return v.Mirror != nil }) {
		return fmt.Errorf("%s; install that kernel's modules if they are missing, or else remove that kernel", problem)
	}
	o.printStep(m, problem)
	return nil
}

// completeRunningKernel installs DRBD after a reboot, in case the machine has booted another kernel than its newest.
func (o *Operator) completeRunningKernel(ctx context.Context, m *machine) error {
	m, err := o.inspectMachine(ctx, m.host)
	if err == nil && m.fact("lacks-drbd") != "" {
		o.installModules(ctx, m)
	}
	return err
}
