package risk

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/syntax/expand"
	"github.com/selfware/selfware/internal/treeinfo/wellknown"
	"github.com/selfware/selfware/tree"
)

// This file finds the workers that leave their node or their account, and what a deploy shows to others.

// addLostPin lists a worker that may start on another node than the one with its files.
func (l *comparer) addLostPin(name string) {
	old, now := l.runningWorker(name), l.after[name]
	if old == nil || now.Stays {
		return
	}
	change := name + " may start on another node, without the files that it keeps outside volumes"
	switch nodes := old.Placement.Nodes; {
	case old.Stays:
		l.risks.AddHarmful(PinLost, change, l.advice.AdviseSetting(name, "move_after: never"))
	case len(nodes) == 1 && !slices.Equal(nodes, now.Placement.Nodes) && writesToMachine(old.Program) && writesToMachine(now.Program):
		l.risks.AddHarmful(PinLost, change, l.advice.AdviseSetting(name, "nodes: ["+nodes[0]+"]"))
	}
}

func writesToMachine(p *tree.Program) bool {
	return p.Container != nil && slices.ContainsFunc(p.Container.Mounts, func(m tree.Mount) bool { return m.Host != "" && !m.ReadOnly })
}

// addLostUser lists a worker that gets more rights because it no longer names a user. A file that names root has asked for that.
func (l *comparer) addLostUser(name string) {
	old, now := l.runningWorker(name), l.after[name].Program
	if old == nil || now.User != "" {
		return
	}
	switch was := old.Program; {
	case now.Container == nil && (was.Container != nil || !isRoot(was.User)):
		l.risks.AddHarmful(UserLost, name+" begins to run as the user of its node, which is usually root and can read all secrets",
			l.advice.AdviseUser(name, cmp.Or(was.User, "ACCOUNT")))
	case was.Container != nil && !isRoot(was.User):
		l.risks.AddHarmful(UserLost, name+" loses its user, and runs as the user of its image, which is often root", l.advice.AdviseUser(name, was.User))
	}
}

// isRoot reports whether a value of user is root, or leaves the choice to the node or the image.
func isRoot(user string) bool {
	user, _, _ = strings.Cut(user, ":")
	return user == "" || user == "root" || user == "0"
}

// addOpenedPorts lists the ports that other machines begin to reach, if they belong to a database, or to a Compose project whose
// visitors come in through a URL. A Compose file publishes a database only by naming an address, which says that it is meant.
func (l *comparer) addOpenedPorts(name string) {
	old, now := l.runningWorker(name), l.after[name]
	isComposeSite := l.IsCompose && l.hasURL
	leavesOwnNetwork := now.Program.Container != nil && !now.Program.HasOwnNetwork() && (old == nil || old.Program.HasOwnNetwork())
	opensDatabase := wellknown.IsServerOpenOnMachine(now.Program) && (old == nil || !wellknown.IsServerOpenOnMachine(old.Program))
	if isComposeSite && leavesOwnNetwork || opensDatabase {
		l.risks.AddHarmful(PortOpened, "all ports of "+name+" become open on its machine", l.advice.AdviseOwnNetwork())
	}
	for _, port := range now.Program.Ports {
		if port.Publish != 0 && !publishesPort(old, port) && (isComposeSite || !l.IsCompose && wellknown.IsServer(now.Program)) {
			l.risks.AddHarmful(PortOpened, fmt.Sprintf("port %d of %s becomes published on all nodes", port.Publish, name), l.advice.AdviseClosing(now, port))
		}
	}
}

// ComposeArgumentPrefix begins the names of the variables that hold words of a Compose service's commands.
const ComposeArgumentPrefix = "COMPOSE_ARG_"

// addSecretArguments lists the secrets that become arguments of a worker's commands. The words of a Compose command do not count,
// because each of them is encrypted if it has any variable.
func (l *comparer) addSecretArguments(name string) {
	before := listSecretArguments(l.runningWorker(name))
	for _, variable := range listSecretArguments(l.after[name]) {
		if !slices.Contains(before, variable) && !strings.HasPrefix(variable, ComposeArgumentPrefix) {
			l.risks.AddHarmful(SecretExposed, name+" gets the secret in $("+variable+") as an argument, where every user of the machine can see it with `ps`",
				"let the program read the variable, or a file from `secrets`")
		}
	}
}

func listSecretArguments(c *tree.ChildSpec) []string {
	if c == nil || !c.Program.ExpandEnv {
		return nil
	}
	return expand.Program(c.Program, expand.PortsOf(c.Program)).SecretArguments
}
