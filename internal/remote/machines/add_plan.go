package machines

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/remote/logins"
	"github.com/selfware/selfware/internal/remote/ssh"
)

const (
	// defaultPort is the first of the four ports of a new node.
	defaultPort = 7400
	// maxBaseName leaves room for a number in the 48 characters of a node's name.
	maxBaseName = 40
)

// The values of AddOptions.Publish.
const (
	PublishPrivate = "private"
	PublishPublic  = "public"
)

// AddOptions are the choices for Add.
type AddOptions struct {
	Hosts []ssh.Host
	// Network is the nodes' network. If it is zero, Add chooses.
	Network netip.Prefix
	// Publish says whether new nodes on a private network listen only there. If it is empty, they follow the existing
	// nodes. For a new cluster, AskPublic decides.
	Publish   string
	AskPublic func() bool
	// Profile is the timing profile of a new cluster, or empty for the default.
	Profile string
	// SavedLogins are the user's logins. A machine of a cluster with another name is refused.
	SavedLogins []logins.File
}

// addPlan is what Add will do.
type addPlan struct {
	cluster  Cluster
	machines []*machine // those that the user has listed
	seed     *machine   // has the node through which others join; nil until the cluster has a node
	state    clusterState
	files    payloads
	profile  string

	networkNotes []string // say which network the new nodes use, and why
	staysPublic  bool     // the node that changes its address has public ports, which must stay open
}

// planAdd inspects the machines and makes all decisions. It changes nothing.
func (o *Operator) planAdd(ctx context.Context, c Cluster, options AddOptions) (p *addPlan, err error) {
	p = &addPlan{cluster: c, profile: options.Profile}
	for _, host := range options.Hosts { // one at a time, because ssh may ask about each host key
		m, err := o.inspectMachine(ctx, host)
		if err != nil {
			return nil, err
		}
		p.cluster.ID = cmp.Or(p.cluster.ID, m.node.Cluster)
		if err := cmp.Or(p.checkMachine(m), m.checkRelease(), options.checkExistingNode(m, c)); err != nil {
			return nil, fmt.Errorf("cannot add %s: %w", host, err)
		}
		if err := o.findSSHAddresses(ctx, m); err != nil {
			return nil, err
		}
		p.machines = append(p.machines, m)
	}
	if err := o.findSeed(ctx, p); err != nil {
		return nil, err
	}
	added := selectMachines(p.machines, (*machine).isNew)
	// Without a login, one mistyped host must not draw the new machines into its cluster.
	if others := p.state.withoutLostNodes().listNodesWithout(p.machines); c.ID == "" && len(added) > 0 && len(others) > 0 {
		return nil, fmt.Errorf("cannot add %s: it belongs to another cluster, with %s; to extend that cluster, first run this command with only its machines",
			p.seed.host, textutil.AndList(others))
	}
	if len(added) > 0 && p.state.checkLeader() == nil {
		if err := cmp.Or(p.seed.checkRelease(), p.state.checkLevel()); err != nil {
			return nil, fmt.Errorf("cannot add %s: %w", added[0].host, err)
		}
	}
	if err := o.planAddressChange(ctx, p, options.Network); err != nil {
		return nil, err
	}
	if p.files, err = o.Source.findPayloads(added, p.state.Cluster.Level); err != nil {
		return nil, err
	}
	p.chooseNames(added)
	if err := o.chooseNetwork(ctx, p, options.Network); err != nil {
		return nil, err
	}
	if p.seed == nil { // the machines may get a version with another default
		p.profile = cmp.Or(p.profile, string(gossip.DefaultProfile))
	}
	return p, p.choosePublish(options)
}

func (p *addPlan) checkMachine(m *machine) error {
	if i := slices.IndexFunc(p.machines, m.isSameMachine); i >= 0 {
		return fmt.Errorf("it is the same machine as %s; list each machine once", p.machines[i].host)
	}
	switch taken := m.describeListeners(defaultPort, defaultPort+1, defaultPort+2, defaultPort+3); {
	case m.isNew() && m.isRunning(), m.hasNode() && m.build.Version == "":
		return errors.New("its node must have the data dir /var/lib/selfware and a working unit selfware-node.service; manage other nodes by hand")
	case m.isNew() && len(taken) > 0:
		return fmt.Errorf("%s, which a node needs; stop that program", taken[0])
	case m.isNew():
	case !p.cluster.ownsNode(m):
		return fmt.Errorf("it belongs to another cluster, %s, and not to %s; leave it out, or give that cluster its own login with --cluster NAME",
			m.node.Cluster, p.cluster.nameOrID())
	case m.fact("removed") != "":
		return errors.New("its node has left the cluster; to use the machine again, first remove /var/lib/selfware there")
	case m.isWorkerNode():
		return errors.New("it has a worker node; manage worker nodes by hand")
	case slices.ContainsFunc(p.machines, func(other *machine) bool { return other.node.ID == m.node.ID }):
		return fmt.Errorf("another machine has the same node, %s; remove /var/lib/selfware on the machine that is a copy", m.node.Name)
	}
	return nil
}

// checkExistingNode returns an error if the machine has a node that contradicts what the user has asked for.
func (options AddOptions) checkExistingNode(m *machine, c Cluster) error {
	for _, f := range options.SavedLogins {
		isOtherNamedLogin := c.ID == "" && f.Login != nil && f.Login.ClusterName != ""
		if isOtherNamedLogin && ClusterOf(f.Login).ownsNode(m) {
			return fmt.Errorf("it belongs to another cluster, %s; leave it out", f.Label())
		}
	}
	if m.hasNode() && options.Profile != "" && options.Profile != m.node.Profile {
		return fmt.Errorf("its node has the profile %s; leave out --profile, which is for new clusters", m.node.Profile)
	}
	return nil
}

// findSeed sets p.seed, and p.state if a node of the cluster is running.
func (o *Operator) findSeed(ctx context.Context, p *addPlan) error {
	if p.cluster.ID == "" {
		return nil
	}
	var failures []error
	tryMachine := func(m *machine) bool {
		if !p.cluster.hasRunningNode(m) {
			return false
		}
		state, err := o.fetchState(ctx, m)
		if err == nil {
			p.seed, p.state = m, state
		}
		failures = append(failures, err)
		return err == nil
	}
	if slices.ContainsFunc(p.machines, tryMachine) {
		return nil
	}
	for _, host := range p.cluster.Hosts {
		m, err := o.inspectMachine(ctx, host)
		if err == nil && tryMachine(m) {
			return nil
		}
		failures = append(failures, err)
	}
	// The names of the nodes are unknown, and a new node would replace a stopped node of the same name.
	members := selectMachines(p.machines, (*machine).hasNode)
	if len(members) == len(p.machines) || len(members) == 1 && members[0].fact("has-run") == "" {
		p.seed = members[0]
		return nil
	}
	if len(members) == 0 { // the cluster is known only from the login, and its machines may have been reinstalled
		logout := cmdline.FormatWithFlags("logout", nil, "--cluster="+p.cluster.nameOrID())
		failures = append(failures, fmt.Errorf("if that cluster no longer exists, run `%s`, and then this command with --cluster NAME", logout))
	}
	return errors.Join(fmt.Errorf("cannot reach a running node of the cluster %s over SSH; first run this command with only that cluster's machines, "+
		"or create another cluster with --cluster NAME", p.cluster.nameOrID()), errors.Join(failures...))
}

// listNodeAddresses returns the IP addresses of the given nodes, and of the plan's machines that have an address.
func (p *addPlan) listNodeAddresses(nodes []apitype.NodeStatus) (all []netip.Addr) {
	for _, n := range nodes {
		if address, err := netip.ParseAddrPort(n.Address); err == nil && !n.Worker && !p.choosesNetwork() {
			all = append(all, address.Addr())
		}
	}
	for _, m := range p.machines {
		if address, err := netip.ParseAddr(m.nodeAddress()); err == nil && !address.IsUnspecified() {
			all = append(all, address)
		}
	}
	slices.SortFunc(all, netip.Addr.Compare)
	return slices.Compact(all)
}

// baseName returns the first part of the machine's host name, as far as that can be the name of a node.
func (m *machine) baseName() string {
	name := strings.TrimLeft(m.fact("hostname"), "-")
	if end := strings.IndexFunc(name, func(r rune) bool { return !textutil.IsAlphanumeric(r) && r != '-' && r != '_' }); end >= 0 {
		name = name[:end]
	}
	return cmp.Or(name[:min(len(name), maxBaseName)], "node")
}

// chooseNames names each new node after its machine, with a number if the name is not unique.
func (p *addPlan) chooseNames(added []*machine) {
	taken, uses := make(map[string]bool), make(map[string]int)
	for _, n := range p.state.Nodes {
		taken[n.Name] = true
	}
	for _, m := range p.machines {
		taken[m.node.Name] = true
		uses[m.baseName()]++
	}
	for _, m := range added {
		base := m.baseName()
		name := base
		if !taken[base] && (uses[base] > 1 || taken[base+"-1"]) {
			name = base + "-1"
		}
		for number := 2; taken[name]; number++ {
			name = base + "-" + strconv.Itoa(number)
		}
		m.node.Name, taken[name] = name, true
	}
}

func (m *machine) listensPrivately() bool { return !m.listensEverywhere() && !m.listensPublicly() }

// choosePublish decides whether new nodes on a private network also listen on their machine's other addresses.
func (p *addPlan) choosePublish(options AddOptions) error {
	for _, m := range p.machines {
		switch {
		case options.Publish == PublishPrivate && !m.listensPrivately():
			return fmt.Errorf("cannot use --publish private: the node of %s listens on %s, which can be reached from outside; use a firewall instead", m.host, m.node.Bind)
		case options.Publish == PublishPublic && !m.needsAddress() && m.listensPrivately():
			return fmt.Errorf("cannot use --publish public: %s has a node already; stop it, and repeat its init or join command with --bind 0.0.0.0 --advertise %s",
				m.host, m.nodeAddress())
		}
	}
	private := selectMachines(p.machines, func(m *machine) bool { return m.needsAddress() && m.listensPrivately() })
	isPublic := options.Publish == PublishPublic
	switch {
	case options.Publish != "" || len(private) == 0:
	case p.seed != nil:
		isPublic = p.seed.listensEverywhere() || p.staysPublic
	default:
		isPublic = options.AskPublic()
	}
	if isPublic {
		for _, m := range private {
			m.listenEverywhere()
		}
	}
	return nil
}

func (o *Operator) printAddPlan(p *addPlan) {
	rows := [][]string{{"NODE", "SSH", "SYSTEM", "MEMORY", "NODES USE", "WILL INSTALL"}}
	for _, m := range p.machines {
		packages := slices.Concat(m.facts["missing"], m.facts["modules"])
		if m.isNew() && !p.files.forMachine(m).isInstalledOn(m) {
			packages = slices.Insert(packages, 0, "selfware")
		}
		installs := cmp.Or(strings.Join(packages, " "), "nothing")
		if taken := m.describeListeners(80, 443); len(taken) > 0 {
			installs += " (cannot serve a url while " + textutil.AndList(taken) + ")"
		}
		kib, _ := strconv.ParseInt(m.fact("memory"), 10, 64) // it is only shown
		rows = append(rows, []string{m.node.Name, m.host.String(), m.fact("system") + " " + m.fact("arch"), textutil.Bytes(kib << 10), m.nodeAddress(), installs})
	}
	o.printTable(rows)
	if p.seed == nil {
		o.printLine("This creates a new cluster.")
		o.printProfileAdvice(p.profile)
	} else {
		o.printForMachines(p.machines, (*machine).isNew, "", " will join the cluster "+p.cluster.nameOrID()+".")
	}
	for _, note := range p.networkNotes {
		o.printLine(note)
	}
	o.printForMachines(p.machines, func(m *machine) bool { return m.changesAddress }, "", " will change its address. That restarts the node and its children, and keeps all data.")
	o.printForMachines(p.machines, func(m *machine) bool { return m.fact("old-kernel") != "" }, "", " cannot keep mirrors without a newer kernel: Linux 6.0 or later.")
	if len(p.machines)+len(p.state.listNodesWithout(p.machines)) == 2 && slices.ContainsFunc(p.machines, (*machine).isNew) {
		o.printLine("Only one of two nodes votes, and nothing fails over if that node is lost. Three machines survive the loss of any one.")
	}
	o.printForMachines(p.machines, func(m *machine) bool { return m.hasNode() && !m.isRunning() }, "", " will be started.")
	o.printReservePlan(p.machines)
	o.printEarlyOOMPlan(p.machines)
	o.printForMachines(p.machines, func(m *machine) bool { return m.needsAddress() && m.listensPrivately() },
		"On ", ", ports with `publish` will be open only in the private network (see --publish). A `url` is public.")
	o.printForMachines(p.machines, func(m *machine) bool { return m.needsAddress() && !m.listensPrivately() },
		"On ", ", ports with `publish` will be open to the outside.")
}

func (o *Operator) printProfileAdvice(profile string) {
	if profile == string(gossip.Patient) {
		o.printLine("It gets the profile patient, for rented machines: children survive a pause of 15 s, and leave a dead machine 15 to 20 s later than with --profile lan.")
	}
}

// printForMachines prints a sentence around the names of the machines that match, if there are any.
func (o *Operator) printForMachines(all []*machine, match func(*machine) bool, before, after string) {
	var names []string
	for _, m := range selectMachines(all, match) {
		names = append(names, m.node.Name)
	}
	if len(names) > 0 {
		o.printLine(before + textutil.AndList(names) + after)
	}
}
