//go:build linux

package uplink

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"slices"
	"strings"

	"github.com/vishvananda/netlink"
)

// allInterfaces stands for the setting ip_forward where the name of an interface is expected.
const allInterfaces = "all"

func forwardingPath(name string) string { return "/proc/sys/net/ipv4/conf/" + name + "/forwarding" }

// isForwardingOff reports false for an interface that has no IPv4, or has just been renamed or deleted.
func isForwardingOff(name string) bool {
	value, _ := os.ReadFile(forwardingPath(name))
	return strings.TrimSpace(string(value)) == "0"
}

func writeForwarding(name, value string) error {
	if err := os.WriteFile(forwardingPath(name), []byte(value), 0); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("cannot change forwarding on %s: %w", name, err)
	}
	return nil
}

// listOpenedLinks returns those of links on which forwarding is on only for the nodes. A program that turns ip_forward
// on, as Docker does, wants forwarding on every interface, so the nodes neither guard nor undo it from then on.
func listOpenedLinks(rec *record, links []netlink.Link) []netlink.Link {
	ipForward := !isForwardingOff(allInterfaces)
	if ipForward && !rec.IPForward {
		rec.Opened = nil
	}
	rec.IPForward = ipForward
	return slices.DeleteFunc(slices.Clone(links), func(l netlink.Link) bool { return !slices.Contains(rec.Opened, l.Attrs().Index) })
}

// enableForwarding turns forwarding on for every interface. It first records the interfaces and guards them.
func (u *Uplink) enableForwarding(rec *record) error {
	links, err := listLinks()
	if err != nil {
		return err
	}
	opened := listOpenedLinks(rec, links)
	var closed []string
	for _, link := range links {
		name := link.Attrs().Name
		if link.Attrs().Flags&net.FlagLoopback != 0 || isUplinkName(name) && name != u.name || !isForwardingOff(name) {
			continue
		}
		closed = append(closed, name)
		if name != u.name && !slices.Contains(opened, link) {
			opened = append(opened, link)
		}
	}
	rec.Opened = nil
	for _, link := range opened {
		rec.Opened = append(rec.Opened, link.Attrs().Index)
	}
	if err := rec.saveChanges(); err != nil {
		return err
	}
	if err := u.replaceChains(buildChains(u.name, u.machineAddress(), opened)); err != nil {
		return err
	}
	for _, name := range closed {
		err = errors.Join(err, writeForwarding(name, "1"))
	}
	return errors.Join(err, u.checkMachineEnd(links))
}

func (u *Uplink) checkMachineEnd(links []netlink.Link) error {
	i := slices.IndexFunc(links, func(l netlink.Link) bool { return l.Attrs().Name == u.name })
	switch {
	case i < 0:
		return fmt.Errorf("containers are cut off from the machine's network, because the interface %s was removed; restart the node", u.name)
	case links[i].Attrs().Flags&net.FlagUp == 0:
		return fmt.Errorf("containers are cut off from the machine's network, because the interface %s is down; run `ip link set %[1]s up`", u.name)
	}
	return nil
}

// disableForwarding turns forwarding off where the nodes have turned it on.
func disableForwarding(rec *record) error {
	links, err := listLinks()
	if err != nil {
		return err
	}
	for _, link := range listOpenedLinks(rec, links) {
		err = errors.Join(err, writeForwarding(link.Attrs().Name, "0"))
	}
	if err != nil {
		return err
	}
	rec.Opened = nil
	return rec.saveChanges()
}
