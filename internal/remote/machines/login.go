package machines

import (
	"cmp"
	"context"
	"slices"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/internal/remote/logins"
	"github.com/selfware/selfware/internal/remote/ssh"
)

// Cluster is what a saved login knows about a cluster. Its ID is empty if there is no login.
type Cluster struct {
	ID, Name string
	Hosts    []ssh.Host
}

// ClusterOf returns the cluster of a login.
func ClusterOf(l *logins.Login) Cluster {
	c := Cluster{ID: l.Cluster, Name: l.ClusterName}
	for _, m := range l.Machines {
		c.Hosts = append(c.Hosts, m.SSH)
	}
	return c
}

func (c Cluster) nameOrID() string { return cmp.Or(c.Name, c.ID) }

// ownsNode reports whether the machine has a node of this cluster, whose id changes with each recovery.
func (c Cluster) ownsNode(m *machine) bool {
	return m.hasNode() && mux.FirstID(m.node.Cluster) == mux.FirstID(c.ID)
}

// SaveLogin saves an admin's login through the added machines. It extends an earlier login if that still works.
func (a Added) SaveLogin(ctx context.Context) (*logins.Login, error) {
	c := a.plan.cluster
	login, err := logins.Load(cmp.Or(c.ID, a.plan.state.Cluster.ID))
	isNew := err != nil
	if isNew {
		login = new(logins.Login)
	}
	login.ClusterName, login.Machines = cmp.Or(c.Name, login.ClusterName), a.mergeMachines(login.Machines)
	if isNew || !isWorkingAdmin(ctx, login) {
		created, err := logins.Create(ctx, login.Machines)
		if err != nil {
			return nil, err
		}
		if !isNew && created.Cluster != login.Cluster { // the login from before a recovery keeps the name
			login.ClusterName = ""
		}
		login.Account = created.Account
	}
	return login, login.Update()
}

// mergeMachines returns the added machines, followed by those of the known machines that still have another node.
func (a Added) mergeMachines(known []logins.Machine) (all []logins.Machine) {
	for _, m := range a.plan.machines {
		all = append(all, logins.Machine{Node: m.node.Name, SSH: m.host})
	}
	for _, k := range known {
		isReplaced := slices.ContainsFunc(a.plan.machines, func(m *machine) bool { return m.host == k.SSH || m.node.Name == k.Node })
		mayExist := k.Node == "" || slices.ContainsFunc(a.plan.state.Nodes, func(n apitype.NodeStatus) bool { return n.Name == k.Node })
		if mayExist && !isReplaced {
			all = append(all, k)
		}
	}
	return all
}

func isWorkingAdmin(ctx context.Context, login *logins.Login) bool {
	cl, err := client.New(login.Config())
	if err != nil {
		return false
	}
	defer cl.Close()
	if login.Connect(ctx, cl) != nil {
		return false
	}
	_, err = cl.Access(ctx) // only an admin of the whole cluster may list the grants
	return err == nil
}
