package machines

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/tree"
)

// Upgrade installs o.Source on one machine at a time. The cluster's level is on hold until all machines have succeeded
// and all children are ready. It stays on hold if hold is true.
func (o *Operator) Upgrade(ctx context.Context, c Cluster, hold bool) error {
	s, err := o.surveyCluster(ctx, c)
	if err != nil {
		return err
	}
	if err := s.state.checkLevel(); err != nil {
		return fmt.Errorf("cannot begin: %w", err)
	}
	if i := slices.IndexFunc(s.machines, s.isRebooting); i >= 0 {
		return fmt.Errorf("cannot begin: the reboot of %s is not finished; wait for it, or run `selfware-node machines reboot --if-needed`", s.machines[i].node.Name)
	}
	files, err := o.Source.findPayloads(s.machines, s.state.Cluster.Level)
	if err != nil {
		return err
	}
	outdated := selectMachines(s.machines, func(m *machine) bool { return !files.forMachine(m).isInstalledOn(m) })
	target := files.forMachine(s.machines[0])
	for _, n := range s.state.Nodes { // somebody may have upgraded a skipped node by hand
		s.skipped = slices.DeleteFunc(s.skipped, func(name string) bool { return name == n.Name && target.hasVersion(n.Version) })
	}
	finish := !hold && len(s.skipped) == 0
	if len(outdated) == 0 && !slices.ContainsFunc(s.machines, (*machine).lacksReserve) && (!finish || s.state.Cluster.Upgrade == nil) {
		o.printLine("There is nothing to install: the machines run " + target.version + ".")
		return s.skippedError()
	}
	o.printUpgradePlan(s.machines, files, finish)
	o.printModulesPlan(outdated)
	if err := o.Confirm(); err != nil {
		return err
	}
	before := o.fetchWorkers(ctx, s.machines)
	err = o.carryOutUpgrade(ctx, s, outdated, files, hold)
	o.printRestarts(before, o.fetchWorkers(ctx, s.machines))
	return cmp.Or(err, ctx.Err())
}

// carryOutUpgrade does what the confirmed plan says.
func (o *Operator) carryOutUpgrade(ctx context.Context, s survey, outdated []*machine, files payloads, hold bool) error {
	target := files.forMachine(s.machines[0])
	if err := o.installReserve(ctx, s.machines...); err != nil {
		return adviseRepeating(err)
	}
	for _, m := range outdated {
		o.installModules(ctx, m)
	}
	if err := o.upgradeMachines(ctx, outdated, files); err != nil {
		return adviseRepeating(fmt.Errorf("%w\nIf the new version is the cause, go back with `selfware-node machines upgrade --hold --from PREVIOUS_BINARY`", err))
	}
	if err := s.skippedError(); err != nil {
		return err
	}
	if hold {
		o.printLine("All nodes run " + target.version + ". To turn on its new features, run `selfware-node upgrade --finish`.")
		return nil
	}
	if err := o.finishUpgrade(ctx, s.machines[0], s.state); err != nil {
		return adviseRepeating(fmt.Errorf("cannot finish the upgrade: %w", err))
	}
	o.printLine("All nodes run " + target.version + ".")
	return nil
}

func (o *Operator) printUpgradePlan(machines []*machine, files payloads, finish bool) {
	rows := [][]string{{"NODE", "SSH", "RUNS", "WILL INSTALL"}}
	for _, m := range machines {
		version := "nothing"
		if p := files.forMachine(m); !p.isInstalledOn(m) {
			version = p.version
		}
		rows = append(rows, []string{m.node.Name, m.host.String(), m.build.Version, version})
	}
	o.printTable(rows)
	o.printReservePlan(machines)
	if finish {
		o.printLine("At the end, if all children are ready, the new features are turned on, and no node can go back. Add --hold to decide that later.")
	}
}

func (o *Operator) upgradeMachines(ctx context.Context, machines []*machine, files payloads) error {
	for _, m := range machines {
		if err := o.upgradeMachine(ctx, m, files.forMachine(m)); err != nil {
			return stoppedError(m, err)
		}
	}
	return nil
}

func (o *Operator) upgradeMachine(ctx context.Context, m *machine, p payload) error {
	if err := o.uploadPayload(ctx, m, p); err != nil {
		return err
	}
	before, err := o.waitForState(ctx, m, clusterState.checkRedundancy)
	if err != nil {
		return err
	}
	o.printStep(m, "upgrading")
	if err := o.installPayload(ctx, m, p); err != nil {
		return err
	}
	after, err := o.inspectMachine(ctx, m.host)
	if err != nil {
		return err
	}
	if !after.isRunning() || !p.isInstalledOn(after) {
		return fmt.Errorf("its node does not run the new binary of version %s; see `journalctl -u selfware-node` on the machine", p.version)
	}
	_, err = o.waitForState(ctx, m, func(s clusterState) error {
		if version := s.findNode(m).Version; version != after.build.Version {
			return fmt.Errorf("the cluster still sees version %s on %s", version, m.node.Name)
		}
		return cmp.Or(s.checkRedundancy(), s.checkChildren(before))
	})
	if err == nil {
		o.printStep(m, "runs "+after.build.Version)
	}
	return err
}

// finishUpgrade raises the cluster's level as far as its nodes allow, once all children are ready. It does not wait for
// a child that was down before the command began.
func (o *Operator) finishUpgrade(ctx context.Context, m *machine, before clusterState) error {
	isStillDown := func(c apitype.ChildStatus) bool {
		wasBroken := slices.ContainsFunc(before.listBrokenChildren(), func(b apitype.ChildStatus) bool { return b.Path == c.Path })
		return wasBroken && !isReady(c) && c.Status != tree.PhaseStarting
	}
	ctx, giveUp := context.WithCancelCause(ctx)
	defer giveUp(nil)
	return o.waitUntil(ctx, func(ctx context.Context) error {
		s, err := o.fetchState(ctx, m)
		if err = cmp.Or(err, s.checkLeader(), s.checkRedundancy()); err != nil || s.Cluster.Upgrade == nil {
			return err
		}
		if broken := s.listBrokenChildren(); len(broken) > 0 {
			err = fmt.Errorf("the level stays on hold, so that you can go back, until you fix or stop %s", describeBrokenChildren(broken))
			if slices.ContainsFunc(broken, isStillDown) {
				giveUp(err)
			}
			return err
		}
		_, err = o.runNodeCommand(ctx, m, "upgrade", "--finish", "--yes")
		return cmp.Or(err, errors.New("the cluster's level has not risen"))
	})
}
