package show

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/textutil"
)

// maxPortNodesNamed is how many nodes are named in the line of a port.
const maxPortNodesNamed = 5

// Ports prints a table of ports.
func Ports(w io.Writer, all []apitype.Port, s Style) {
	if len(all) == 0 {
		fmt.Fprintln(w, "no ports yet: to give a child a port, add `ports: {http: 8080}` to it in the tree file")
		return
	}
	t := table{style: s, head: []string{"PORT", "ADDRESS", "PUBLISHED", "STATUS", "NODES", "OPEN", "HELD", "NOTE"}}
	for _, p := range all {
		published, open, held := textCell("-"), textCell("-"), textCell("-")
		if p.Publish != 0 {
			published = numberCell(p.Publish)
		}
		if p.Clients != nil {
			open, held = numberCell(p.Clients.Open), numberCell(p.Clients.Held)
		}
		t.addRow(textCell(p.Path+":"+p.Name), textCell(formatPortAddress(p.PortAddress)), published, textCell(string(p.Status)), cellOrDash(formatBackendNodes(p)), open, held, textCell(describePortFaults(p)))
	}
	t.print(w, "")
	if slices.ContainsFunc(all, func(p apitype.Port) bool { return p.HasSockets }) {
		fmt.Fprintln(w, "\nhost names are for containers; other programs put the pool in `uses: {POOL: PATH}`, and connect to the Unix socket $POOL/NAME")
	}
}

func formatPortAddress(p apitype.PortAddress) string {
	return p.Address + map[string]string{"udp": "/udp", "both": "/tcp+udp"}[p.Protocol]
}

func formatBackendNodes(p apitype.Port) string {
	var nodes []string
	for _, b := range p.Backends {
		nodes = append(nodes, b.Node)
	}
	slices.Sort(nodes)
	nodes = slices.Compact(nodes)
	if len(nodes) > maxPortNodesNamed {
		nodes = append(nodes[:maxPortNodesNamed], "+"+strconv.Itoa(len(nodes)-maxPortNodesNamed))
	}
	return strings.Join(nodes, ",")
}

func describePortFaults(p apitype.Port) string {
	if len(p.Faults) == 0 {
		return ""
	}
	text := p.Faults[0].Node + " " + p.Faults[0].Reason
	if more := len(p.Faults) - 1; more > 0 {
		text += fmt.Sprintf(" (and %d more)", more)
	}
	return text
}

// describePortAddresses says where a child can be reached. It returns "" if the child has no ports.
func describePortAddresses(ch apitype.ChildStatus) string {
	if ch.Ports == nil {
		return ""
	}
	var all []string
	for _, p := range *ch.Ports {
		all = append(all, p.Name+" at "+formatPortAddress(p))
	}
	return strings.Join(all, ", ")
}

// printChildPorts prints the ports that a child has and uses.
func printChildPorts(w io.Writer, y apitype.Why) {
	for _, p := range y.Ports {
		line := "uses " + p.Path + ":" + p.Name
		if strings.HasPrefix(y.Child.Path+"/", p.Path+"/") {
			line = "port " + p.Name
		}
		line += " at " + formatPortAddress(p.PortAddress)
		if p.Publish != 0 {
			line += ", published on " + strconv.Itoa(p.Publish)
		}
		fmt.Fprintln(w, Clean(textutil.JoinClauses(line+": "+string(p.Status), describePortFaults(p))))
	}
}

// printClientWaits prints how long the clients of each port may wait.
func printClientWaits(w io.Writer, e apitype.Explanation, s Style) {
	t := table{style: s, head: []string{"PORT", "HOLD"}}
	for _, g := range e.Children[0].Gaps {
		t.head = append(t.head, strings.ToUpper(g.Fault))
	}
	t.head = append(t.head, "WARNING")
	shown := make(map[string]bool)
	for _, ch := range e.Children {
		for _, port := range ch.Clients {
			id := port.Of + ":" + port.Port
			if shown[id] {
				continue
			}
			shown[id] = true
			row := []cell{textCell(id), textCell(port.Hold.String())}
			for _, g := range port.Waits {
				row = append(row, textCell(formatRoundedUp(g.Longest)))
			}
			t.addRow(append(row, textCell(port.Warning))...)
		}
	}
	if len(t.rows) > 0 {
		fmt.Fprint(w, "\nthe longest time that a client waits for a new connection (after a crash it waits for the backoff delay, and in a planned move for the program to stop)\n\n")
		t.print(w, "")
	}
}
