package agent

import (
	"cmp"
	"maps"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/network/netns"
	"github.com/selfware/selfware/internal/process/oci"
	"github.com/selfware/selfware/internal/wire/claim"
	"github.com/selfware/selfware/internal/wire/netmap"
	"github.com/selfware/selfware/tree"
)

// This file describes the container of a program that runs from an image, and keeps its host names current.

// containerOf returns the container of a program with these folders, or nil if the program has no image.
func containerOf(p *tree.Program, f *claim.Folders) *oci.Container {
	if p.Container == nil {
		return nil
	}
	c := &oci.Container{Scratch: p.Container.Scratch, HostNetwork: p.Container.HostNetwork}
	c.Init, c.SignalsFirst, c.CapabilitiesForRoot = p.Container.Init, p.Container.SignalsFirst, p.Container.CapabilitiesForRoot
	c.ReadOnly, c.UnsetEnv = p.Container.ReadOnly, p.Container.UnsetEnv
	c.SecretAccess, c.EmptyScratch = p.Container.SecretAccess, p.Container.EmptyScratch
	if e := p.Container.Entrypoint; e != nil {
		c.Entrypoint, c.SetsEntrypoint = e.List, true
	}
	if f == nil {
		f = new(claim.Folders)
	}
	for _, m := range p.Container.Mounts {
		switch source := findShippedSource(f, m); {
		case m.Host != "":
			c.Mounts = append(c.Mounts, oci.Mount{Source: m.Host, Path: m.Path, ReadOnly: m.ReadOnly, OfMachine: true})
		case source != "":
			c.Mounts = append(c.Mounts, oci.Mount{Source: source, Path: m.Path, ReadOnly: true})
		}
	}
	for _, m := range p.Container.FirstContent {
		if source := findShippedSource(f, m); source != "" && slices.Contains(c.Scratch, m.Path) {
			c.ScratchContent = append(c.ScratchContent, oci.Mount{Source: source, Path: m.Path})
		}
	}
	for i, v := range f.Volumes {
		c.Mounts = append(c.Mounts, oci.Mount{Source: v.Path, Subfolder: v.Subfolder, Path: p.Volumes[i].Path, ReadOnly: v.ReadOnly, IsVolume: true, NoCopy: p.Volumes[i].NoCopy})
	}
	return c
}

// findShippedSource returns where the files of m are on this node. It returns "" if m has none, or if f is Unfit.
func findShippedSource(f *claim.Folders, m tree.Mount) string {
	for _, shipped := range f.Mounts {
		if shipped.Digest == m.Files.Digest {
			return filepath.Join(shipped.Path, m.File)
		}
	}
	return ""
}

// hostsOf returns the host name and the /etc/hosts of the container of an order.
func hostsOf(path string, o *order, services netns.Services, networks netmap.Networks) (hostname, hosts string) {
	hostname = cmp.Or(o.program.Container.Hostname, defaultHostnameOf(path, o))
	own := netmap.Self
	if o.program.Container.HostNetwork {
		own = netip.MustParseAddr(tree.Localhost)
	} else {
		services = services.VisibleTo(path, networks)
	}
	return hostname, services.HostsFile(path, hostname, own, aliasesOf(path, o))
}

func defaultHostnameOf(path string, o *order) string {
	name := netmap.HostName(path, o.instance != "")
	return name[:min(len(name), tree.MaxHostname)]
}

// machineHostName leads to the machine in every container, as under Docker Desktop.
const machineHostName = "host.docker.internal"

// aliasesOf returns the further host names of the container of an order. Each stands for an IP address or the path of a child.
// Names that stand for path lead to the container's own address, so that its program can listen on them.
func aliasesOf(path string, o *order) map[string]string {
	c, child := o.program.Container, strings.TrimSuffix(path, "/"+o.instance)
	aliases := map[string]string{machineHostName: tree.HostGateway}
	if o.onlyReplica {
		aliases[netmap.HostName(child, false)] = path
	}
	if c.Hostname != "" {
		short, _, _ := strings.Cut(c.Hostname, ".")
		aliases[short], aliases[defaultHostnameOf(path, o)] = path, path
	}
	maps.Copy(aliases, c.Hosts)
	if c.Hostname != "" {
		aliases[c.Hostname] = path
	}
	for name, target := range aliases { // order-free: each entry is changed on its own
		switch {
		case target == tree.HostGateway && c.HostNetwork:
			aliases[name] = tree.Localhost
		case target == tree.HostGateway:
			aliases[name] = netmap.Machine.String()
		case target == child && o.onlyReplica:
			aliases[name] = path
		}
	}
	return aliases
}

// updateHosts gives running containers the names of children that have been added or removed, or whose networks have changed.
func (a *Agent) updateHosts() {
	services, networks := a.cfg.Ports.Services(), a.cfg.Ports.Networks()
	if maps.Equal(services, a.services) && networks.Equal(a.networks) {
		return
	}
	a.services, a.networks = services, networks
	for path, e := range a.table.children { // order-free: each container has its own file
		for i := range e.child.orders {
			o := &e.child.orders[i]
			if l := e.findLife(o.epoch); o.program != nil && o.program.Container != nil && l != nil && !l.sleep.hasNoProcess() {
				_, hosts := hostsOf(path, o, services, networks)
				a.cfg.Runner.SetHosts(tree.Ref{Path: path, Epoch: o.epoch}, hosts)
			}
		}
	}
}
