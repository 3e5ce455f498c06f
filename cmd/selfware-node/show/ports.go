package show

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/api"
)

// shownNodes is how many nodes the line of a port names.
const shownNodes = 5

// Ports prints a table of ports.
func Ports(w io.Writer, all []api.Port, s Style) {
	if len(all) == 0 {
		fmt.Fprintln(w, "no ports yet: `ports: {http: 8080}` in a tree file gives a child one")
		return
	}
	t := table{style: s, head: []string{"PORT", "ADDRESS", "PUBLISHED", "STATUS", "NODES", "OPEN", "HELD", "NOTE"}}
	for _, p := range all {
		published, open, held := c("-"), c("-"), c("-")
		if p.Publish != 0 {
			published = num(p.Publish)
		}
		if p.Clients != nil {
			open, held = num(p.Clients.Open), num(p.Clients.Held)
		}
		t.add(c(p.Path+":"+p.Name), c(address(p.PortAddress)), published, c(p.Status), orDash(backendNodes(p)), open, held, c(portFaults(p)))
	}
	t.print(w, "")
}

func address(p api.PortAddress) string {
	return p.Address + map[string]string{"udp": "/udp", "both": "/tcp+udp"}[p.Protocol]
}

func backendNodes(p api.Port) string {
	var nodes []string
	for _, b := range p.Backends {
		nodes = append(nodes, b.Node)
	}
	slices.Sort(nodes)
	if nodes = slices.Compact(nodes); len(nodes) > shownNodes {
		nodes = append(nodes[:shownNodes], "+"+strconv.Itoa(len(nodes)-shownNodes))
	}
	return strings.Join(nodes, ",")
}

func portFaults(p api.Port) string {
	if len(p.Faults) == 0 {
		return ""
	}
	text := p.Faults[0].Node + " " + p.Faults[0].Reason
	if more := len(p.Faults) - 1; more > 0 {
		text += fmt.Sprintf(" (and %d more)", more)
	}
	return text
}

// reachedAt says where a child is reached; empty if it has no ports.
func reachedAt(ch api.ChildStatus) string {
	if ch.Ports == nil {
		return ""
	}
	var all []string
	for _, p := range *ch.Ports {
		all = append(all, p.Name+" at "+address(p))
	}
	return strings.Join(all, ", ")
}

// portLines prints the ports that a child has and uses.
func portLines(w io.Writer, y api.Why) {
	for _, p := range y.Ports {
		line := "uses " + p.Path + ":" + p.Name
		if strings.HasPrefix(y.Child.Path+"/", p.Path+"/") {
			line = "port " + p.Name
		}
		if line += " at " + address(p.PortAddress); p.Publish != 0 {
			line += ", published on " + strconv.Itoa(p.Publish)
		}
		fmt.Fprintln(w, Clean(joined(line+": "+p.Status, portFaults(p))))
	}
}

// clientWaits prints how long the clients of each port may wait.
func clientWaits(w io.Writer, e api.Explanation, s Style) {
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
			row := []cell{c(id), c(port.Hold.String())}
			for _, g := range port.Waits {
				row = append(row, c(rounded(g.Longest)))
			}
			t.add(append(row, c(port.Warning))...)
		}
	}
	if len(t.rows) > 0 {
		fmt.Fprint(w, "\nhow long a client may wait for a new connection; after a crash it waits for the back-off, in a planned move for the stop\n\n")
		t.print(w, "")
	}
}
