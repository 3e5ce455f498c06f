package dev

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/tree"
)

func (d *devCluster) printf(format string, args ...any) { fmt.Fprintf(d.cfg.Out, format, args...) }

// printNotice prints a message from dev itself in the format of an event.
func (d *devCluster) printNotice(format string, args ...any) {
	d.printf("%s  %-8s  %s\n", time.Now().Format("15:04:05.000"), "dev", fmt.Sprintf(format, args...))
}

func (d *devCluster) printBanner() {
	d.printf("%d nodes run on this machine, with the profile %s; their data and logs are in %s\n", len(d.members), d.cfg.Profile, d.dir)
	for _, m := range d.members {
		d.printf("  %s  pid %-8d gossip %s:%d  cluster :%d  API http://%s:%d\n", m.name, m.pid, m.bind, m.port, m.port+1, m.bind, m.port+2)
	}
	at := fmt.Sprintf("%s --data %s", d.cfg.Called, d.dir)
	last := d.members[len(d.members)-1] // the first node leads, so the user will be asked to kill it
	d.printf("The dashboard is at http://%s:%d/ui/ and on every other node. To get its buttons and logs too, run:\n  %s dashboard\n", last.bind, last.port+2, at)
	d.printf("Inspect the cluster from another terminal:\n")
	for _, command := range []string{"status", "tree", "events -f"} {
		d.printf("  %s %s\n", at, command)
	}
	if d.cfg.Tree == "" {
		d.printf("Run your programs on it:\n  %s apply TREE.yaml\n", at)
	}
	d.printf("Ctrl-C stops everything.\n\n")
}

// suggestNextKill suggests what to kill next once everything has settled. It does not repeat the
// previous suggestion.
func (d *devCluster) suggestNextKill(l statusResult) {
	if l.err != nil || !isSettled(l.status, d.countRunningNodes()) {
		d.changed = time.Now() // check again
		return
	}
	d.changed = time.Time{}
	text := d.formatKillSuggestions(l.status)
	if text != "" {
		text = d.describeURLs(l.urls) + text
	}
	if text != "" && text != d.lastSuggestion {
		d.printf("\n%s\n", text)
	}
	d.lastSuggestion = text
}

func (d *devCluster) countRunningNodes() (n int) {
	for _, m := range d.members {
		if m.pid != 0 {
			n++
		}
	}
	return n
}

// isSettled reports whether every node with a running process is alive, there is a leader, and no child
// is changing its state.
func isSettled(st apitype.Status, processes int) bool {
	if st.Cluster.Leader == "" || countAliveNodes(st) != processes {
		return false
	}
	for _, t := range st.Trees {
		for _, ch := range t.Children {
			switch ch.Status {
			case tree.PhaseStarting, tree.PhaseStopping, tree.PhaseBackoff:
				return false
			}
		}
	}
	return true
}

// formatKillSuggestions returns the commands that kill a child and the leader.
func (d *devCluster) formatKillSuggestions(st apitype.Status) string {
	var lines []string
	if ch, ok := chooseChildToKill(st); ok {
		lines = append(lines, fmt.Sprintf("  kill -9 %-8d # child %s on %s", ch.PID, ch.Path, ch.Node))
	}
	for _, m := range d.members {
		if m.name == st.Cluster.Leader && m.pid != 0 {
			lines = append(lines, fmt.Sprintf("  kill -9 %-8d # node %s, the leader", m.pid, m.name))
		}
	}
	if len(lines) == 0 {
		return ""
	}
	return describePublishedPorts(st) + "Try to break it:\n" + strings.Join(lines, "\n") + "\n"
}

// chooseChildToKill returns the first running child. It prefers a child without published ports, such as
// a backend.
func chooseChildToKill(st apitype.Status) (first apitype.ChildStatus, found bool) {
	for _, t := range st.Trees {
		for _, ch := range t.Children {
			switch {
			case ch.Supervisor || ch.Status != tree.PhaseRunning || ch.PID <= 0:
			case len(publishedAddresses(ch)) == 0:
				return ch, true
			case !found:
				first, found = ch, true
			}
		}
	}
	return first, found
}

// describePublishedPorts says at which addresses a visitor can watch the trees. It returns "" if they
// publish no port.
func describePublishedPorts(st apitype.Status) string {
	var all []string
	for _, t := range st.Trees {
		for _, ch := range t.Children {
			all = append(all, publishedAddresses(ch)...)
		}
	}
	if len(all) == 0 {
		return ""
	}
	slices.Sort(all)
	return "Watch it at " + strings.Join(slices.Compact(all), ", ") + "\n"
}

// publishedAddresses returns the addresses of a child's published ports. Ports named http or https are
// returned as URLs.
func publishedAddresses(ch apitype.ChildStatus) (all []string) {
	if ch.Ports == nil {
		return nil
	}
	for _, p := range *ch.Ports {
		switch {
		case p.Publish == 0:
		case p.Name == "http" || p.Name == "https":
			all = append(all, p.Name+"://"+p.Address)
		default:
			all = append(all, p.Address)
		}
	}
	return all
}
