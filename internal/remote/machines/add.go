package machines

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/internal/base/wait"
)

const (
	// maxInstallations limits how many machines share the user's uplink, so that each upload ends in time.
	maxInstallations = 4
	// doctorAttempts is how often a check of the network may fail. A busy machine can miss the time limit of a probe.
	doctorAttempts = 3
)

// Added is the result of Add.
type Added struct{ plan *addPlan }

// Add creates a cluster of the machines, or adds them to c. Machines that have a node keep its name and data.
func (o *Operator) Add(ctx context.Context, c Cluster, options AddOptions) (Added, error) {
	p, err := o.planAdd(ctx, c, options)
	if err != nil {
		return Added{}, err
	}
	o.printAddPlan(p)
	if err := o.Confirm(); err != nil {
		return Added{}, err
	}
	for _, step := range []func(context.Context, *addPlan) error{o.installOnAll, o.adoptNodes, o.changeAddress, o.createNodes, o.waitForNodes} {
		if err := step(ctx, p); err != nil {
			return Added{}, adviseRepeating(err)
		}
	}
	return Added{p}, nil
}

func (o *Operator) installOnAll(ctx context.Context, p *addPlan) error {
	var installing sync.WaitGroup
	failures, slots := make([]error, len(p.machines)), make(chan struct{}, maxInstallations)
	for i, m := range p.machines {
		slots <- struct{}{}
		installing.Go(func() {
			failures[i] = o.installOnMachine(ctx, m, p.files.forMachine(m))
			<-slots
		})
	}
	installing.Wait()
	return cmp.Or(context.Cause(ctx), errors.Join(failures...))
}

func (o *Operator) installOnMachine(ctx context.Context, m *machine, p payload) error {
	if err := o.installPackages(ctx, m, m.facts["missing"]); err != nil {
		return err
	}
	o.installModules(ctx, m)
	o.installEarlyOOM(ctx, m)
	if err := o.installReserve(ctx, m); err != nil {
		return err
	}
	if m.hasNode() || p.isInstalledOn(m) {
		return nil
	}
	if err := o.uploadPayload(ctx, m, p); err != nil {
		return err
	}
	return o.installPayload(ctx, m, p)
}

func (o *Operator) installPackages(ctx context.Context, m *machine, names []string) error {
	if len(names) == 0 {
		return nil
	}
	o.printStep(m, "installing "+strings.Join(names, " "))
	output, err := o.runScript(ctx, m.host, "packages", nil, append([]string{"0"}, names...)...)
	if output == "busy\n" {
		o.printStep(m, "waiting for another installation to release apt's lock")
		_, err = o.runScript(ctx, m.host, "packages", nil, append([]string{o.timeoutSeconds()}, names...)...)
	}
	if err != nil {
		return fmt.Errorf("cannot install packages on %w", err)
	}
	return nil
}

// adoptNodes starts the nodes that exist already.
func (o *Operator) adoptNodes(ctx context.Context, p *addPlan) error {
	for _, m := range selectMachines(p.machines, (*machine).hasNode) {
		if m.isRunning() && m.startsAtBoot() {
			continue
		}
		if err := o.startNode(ctx, m); err != nil {
			return err
		}
	}
	return nil
}

func (o *Operator) startNode(ctx context.Context, m *machine) error {
	o.printStep(m, "starting the node")
	if _, err := o.runScript(ctx, m.host, "start", nil, o.timeoutSeconds()); err != nil {
		return fmt.Errorf("cannot start the node on %w", err)
	}
	return nil
}

func (o *Operator) createNodes(ctx context.Context, p *addPlan) error {
	for _, m := range selectMachines(p.machines, (*machine).isNew) {
		prepare := o.joinCluster
		if p.seed == nil {
			p.seed, prepare = m, o.createCluster
		}
		if err := prepare(ctx, p, m); err != nil {
			return fmt.Errorf("cannot add %s: %w", m.node.Name, err)
		}
		if err := o.startNode(ctx, m); err != nil {
			return err
		}
		// The network check of the next machine covers only the nodes that are up.
		state, err := o.waitForState(ctx, p.seed, func(s clusterState) error { return s.checkJoined(m) })
		if err != nil {
			return err
		}
		p.state = state
	}
	return nil
}

// setupCommand returns the command line of init or join for a new node.
func (p *addPlan) setupCommand(m *machine, command string) []string {
	args := []string{command, "--no-run", "--name=" + m.node.Name, "--bind=" + m.node.Bind}
	if m.node.Advertise != "" {
		args = append(args, "--advertise="+m.node.Advertise)
	}
	if p.profile != "" {
		args = append(args, "--profile="+p.profile)
	}
	return args
}

func (o *Operator) createCluster(ctx context.Context, p *addPlan, m *machine) error {
	o.printStep(m, "creating the cluster")
	_, err := o.runNodeCommand(ctx, m, p.setupCommand(m, "init")...)
	return err
}

func (o *Operator) joinCluster(ctx context.Context, p *addPlan, m *machine) error {
	o.printStep(m, "joining")
	token, err := o.runNodeCommand(ctx, p.seed, "token")
	if err != nil {
		return err
	}
	token = strings.TrimSpace(token)
	address := cmp.Or(p.state.findNode(p.seed).Address, net.JoinHostPort(p.seed.nodeAddress(), strconv.Itoa(p.seed.node.Port+1)))
	if err := o.checkNetwork(ctx, p, m, address, token); err != nil {
		return err
	}
	_, err = o.runWithToken(ctx, m, token, append(p.setupCommand(m, "join"), "--", address)...)
	return err
}

// checkNetwork runs `doctor --before-join`. Findings that do not prevent the join are left for the final report.
func (o *Operator) checkNetwork(ctx context.Context, p *addPlan, m *machine, address, token string) error {
	for attempt := 1; ; attempt++ {
		d, err := decodeAnswer[diagnosis](o.runWithToken(ctx, m, token, "doctor", "--json", "--before-join="+address, "--bind="+m.node.Bind))
		var blocked []string
		for _, f := range d.Findings {
			if f.Level == doctor.Act && (f.Check == "ports" || f.Check == "join") {
				blocked = append(blocked, strings.ReplaceAll(cmp.Or(f.Node, m.node.Name)+": "+f.Text, "this machine", m.node.Name))
			}
		}
		if err != nil || len(blocked) == 0 {
			return err
		}
		if attempt == doctorAttempts || !wait.Sleep(ctx, o.PollInterval) {
			return p.unreachableError(blocked)
		}
	}
}

// checkJoined returns an error unless the machines' nodes are up. It goes by name, since a new node's id is not known.
func (s clusterState) checkJoined(machines ...*machine) error {
	for _, m := range machines {
		if !slices.ContainsFunc(s.Nodes, func(n apitype.NodeStatus) bool { return n.Name == m.node.Name && isUp(n) }) {
			return fmt.Errorf("node %s is not up; see `journalctl -u selfware-node` on %s", m.node.Name, m.host)
		}
	}
	return nil
}

func (o *Operator) waitForNodes(ctx context.Context, p *addPlan) (err error) {
	p.state, err = o.waitForState(ctx, p.seed, func(s clusterState) error { return cmp.Or(s.checkJoined(p.machines...), s.checkVoters()) })
	return err
}
