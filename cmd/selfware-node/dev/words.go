package dev

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/api"
)

func (d *dev) printf(format string, args ...any) { fmt.Fprintf(d.cfg.Out, format, args...) }

// note prints a message of dev itself in the format of an event.
func (d *dev) note(format string, args ...any) {
	d.printf("%s  %-8s  %s\n", time.Now().Format("15:04:05.000"), "dev", fmt.Sprintf(format, args...))
}

func (d *dev) banner() {
	d.printf("%d nodes run on this machine; their data and logs are in %s\n", len(d.members), d.dir)
	for _, m := range d.members {
		d.printf("  %s  pid %-8d gossip %s:%d  cluster :%d  API http://%s:%d\n", m.name, m.pid, m.bind, m.port, m.port+1, m.bind, m.port+2)
	}
	at := fmt.Sprintf("%s --data %s", d.cfg.Called, d.dir)
	d.printf("The dashboard is at http://%s:%d/ui/ and on every other node.\n", d.members[0].bind, d.members[0].port+2)
	d.printf("Look at them from another terminal:\n")
	for _, command := range []string{"status", "tree", "events -f"} {
		d.printf("  %s %s\n", at, command)
	}
	if d.cfg.Tree == "" {
		d.printf("Give them something to run:\n  %s apply TREE.yaml\n", at)
	}
	d.printf("Ctrl-C stops everything.\n\n")
}

// suggestNext suggests what to kill next once everything has settled, unless that was the last
// suggestion.
func (d *dev) suggestNext(l look) {
	if l.err != nil || !settled(l.status, d.running()) {
		d.changed = time.Now() // check again
		return
	}
	d.changed = time.Time{}
	text := d.targets(l.status)
	if text != "" && text != d.said {
		d.printf("\n%s\n", text)
	}
	d.said = text
}

func (d *dev) running() (n int) {
	for _, m := range d.members {
		if m.pid != 0 {
			n++
		}
	}
	return n
}

// settled: every node with a running process is alive, there is a leader, and no child is
// changing its state.
func settled(st api.Status, processes int) bool {
	if st.Cluster.Leader == "" || alive(st) != processes {
		return false
	}
	for _, t := range st.Trees {
		for _, ch := range t.Children {
			switch ch.Status {
			case "starting", "stopping", "backoff":
				return false
			}
		}
	}
	return true
}

// targets lists what could be killed now: a child and the leader.
func (d *dev) targets(st api.Status) string {
	var lines []string
	if ch, ok := victim(st); ok {
		lines = append(lines, fmt.Sprintf("  kill -9 %-8d # child %s on %s", ch.PID, ch.Path, ch.Node))
	}
	for _, m := range d.members {
		if m.name == st.Cluster.Leader && m.pid != 0 {
			lines = append(lines, fmt.Sprintf("  kill -9 %-8d # node %s, which leads", m.pid, m.name))
		}
	}
	if len(lines) == 0 {
		return ""
	}
	return published(st) + "Try to break it:\n" + strings.Join(lines, "\n") + "\n"
}

// victim returns the first running child, if possible one that is behind those with published ports.
func victim(st api.Status) (first api.ChildStatus, found bool) {
	for _, t := range st.Trees {
		for _, ch := range t.Children {
			switch {
			case ch.Supervisor || ch.Status != "running" || ch.PID <= 0:
			case len(entrances(ch)) == 0:
				return ch, true
			case !found:
				first, found = ch, true
			}
		}
	}
	return first, found
}

// published says where to watch the trees as a visitor; empty if they publish no port.
func published(st api.Status) string {
	var all []string
	for _, t := range st.Trees {
		for _, ch := range t.Children {
			all = append(all, entrances(ch)...)
		}
	}
	if len(all) == 0 {
		return ""
	}
	slices.Sort(all)
	return "Watch it at " + strings.Join(slices.Compact(all), ", ") + "\n"
}

// entrances returns the addresses of a child's published ports, as URLs if their names are http or https.
func entrances(ch api.ChildStatus) (all []string) {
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
