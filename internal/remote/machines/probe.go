package machines

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/base/textutil"
)

// probeProgram is the name of the process that scripts/probe.sh leaves listening.
const probeProgram = "selfware-probe"

// chooseNetwork gives the new nodes their addresses, in the best network in which they reach each other. It does not
// test the network that an existing cluster keeps, because checkNetwork does that before each join.
func (o *Operator) chooseNetwork(ctx context.Context, p *addPlan, given netip.Prefix) error {
	added := selectMachines(p.machines, (*machine).needsAddress)
	if len(added) == 0 {
		return nil
	}
	var existing []netip.Addr
	if !p.choosesNetwork() {
		existing = p.listNodeAddresses(p.state.Nodes)
	}
	candidates, err := listCandidates(added, existing, given)
	if err != nil {
		return err
	}
	var chosen *candidate
	var failures []string
	for _, c := range candidates {
		if chosen != nil && (!c.isShared || c.rank() != chosen.rank()) {
			break
		}
		var blocked []string
		if p.choosesNetwork() && len(added) > 1 {
			c.assignTo(added)
			blocked = o.probeAddresses(ctx, added)
		}
		switch {
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case len(blocked) > 0:
			failures = append(failures, fmt.Sprintf("Cannot use %v: %s.", c, strings.Join(blocked, "; ")))
		case chosen != nil:
			return fmt.Errorf("the machines share several private networks, such as %v and %v; %s", chosen.network, c.network, networkAdvice)
		default:
			chosen = &c
		}
	}
	if chosen == nil {
		candidates[0].assignTo(added)
		return p.unreachableError(failures)
	}
	chosen.assignTo(added)
	p.networkNotes = append(failures, fmt.Sprintf("The nodes will use %v.", chosen))
	if slices.ContainsFunc(added, (*machine).usesTailscale) {
		p.networkNotes = append(p.networkNotes, "That is Tailscale. Turn off key expiry for these machines, since it would split the cluster, or "+networkAdvice+".")
	}
	return nil
}

// choosesNetwork reports whether no node has an address that the new nodes must follow.
func (p *addPlan) choosesNetwork() bool { return p.seed == nil || p.seed.changesAddress }

func (p *addPlan) unreachableError(failures []string) error {
	lines := slices.Concat([]string{"the nodes cannot reach each other"}, failures, p.describeNodeRules())
	if len(p.state.Nodes) <= 1 {
		lines = append(lines, "Or "+networkAdvice+".")
	}
	return errors.New(strings.Join(lines, "\n"))
}

// probeAddresses connects from each machine to each machine without a node, and returns each machine's first failure.
// If the test itself cannot run, it says so and returns nothing, which leaves the decision to checkNetwork.
func (o *Operator) probeAddresses(ctx context.Context, all []*machine) (blocked []string) {
	token := rand.Text()
	listeners := selectMachines(all, (*machine).isNew)
	runOnAll := func(ctx context.Context, machines []*machine, action string) ([]string, error) {
		outputs := make([]string, len(machines))
		failures := make([]error, len(machines))
		var running sync.WaitGroup
		for i, m := range machines {
			args := []string{action, strconv.Itoa(defaultPort), m.node.Bind, token}
			for _, target := range selectMachines(listeners, func(other *machine) bool { return other != m }) {
				args = append(args, target.nodeAddress())
			}
			running.Go(func() { outputs[i], failures[i] = o.runScript(ctx, m.host, "probe", nil, args...) })
		}
		running.Wait()
		return outputs, errors.Join(failures...)
	}
	var outputs []string
	_, err := runOnAll(ctx, listeners, "listen")
	if err == nil {
		outputs, err = runOnAll(ctx, all, "connect")
	}
	cleanup, cancel := context.WithTimeout(context.WithoutCancel(ctx), 20*time.Second)
	defer cancel()
	_, stopErr := runOnAll(cleanup, listeners, "stop")
	if err = cmp.Or(err, stopErr); err != nil && ctx.Err() == nil {
		o.printLine("Cannot test the network on " + err.Error())
	}
	for i, output := range outputs {
		if first, _, _ := strings.Cut(output, "\n"); first != "" {
			blocked = append(blocked, all[i].node.Name+" does not reach "+textutil.BlankUnprintable(first))
		}
	}
	return blocked
}
