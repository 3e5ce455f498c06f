package composedeploy

import (
	"fmt"
	"slices"

	"github.com/selfware/selfware/internal/operator/risk"
	"github.com/selfware/selfware/internal/textutil"
	"github.com/selfware/selfware/tree"
)

// This file has warnings that are no risky changes, so they never refuse a deploy or ask about it.

// ListPublishedDatabasePorts returns the published ports of a program if it is a database.
func ListPublishedDatabasePorts(p *tree.Program) []tree.Port {
	if _, found := recognizeDatabase(p); !found {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(p.Ports), func(port tree.Port) bool { return port.Publish == 0 })
}

// DescribePublishedDatabase returns the first half of the warning about a port from ListPublishedDatabasePorts.
func DescribePublishedDatabase(child string, port tree.Port) string {
	return fmt.Sprintf("port %d of the database %s will be published on all nodes, so other machines can reach it", port.Publish, child)
}

// WarnOfDatabaseOnHostNetwork returns a warning if a program is a database in a container without a network of its own.
// setting is the line of the file that asks for the network of the machine.
func WarnOfDatabaseOnHostNetwork(child string, p *tree.Program, setting string) []string {
	usualPort, found := recognizeDatabase(p)
	if !found || !containerOf(p).HostNetwork || mayListenOnlyOnLoopback(p) {
		return nil
	}
	port := "its port"
	if usualPort != 0 {
		port += fmt.Sprintf(" (usually %d)", usualPort)
	}
	return []string{fmt.Sprintf("the database %s uses the network of its node, so %s will be published there, and other machines can reach it; "+
		"if only the cluster needs it, remove `%s`, or let it listen only on 127.0.0.1", child, port, setting)}
}

// WarnOfPublishedDatabases returns a warning for each published port of a database. With omitRisks, it leaves out the ports
// that ListRisks names.
func (p *Project) WarnOfPublishedDatabases(omitRisks bool) (warnings []string) {
	before := indexWorkers(p.Running.Children)
	for _, c := range p.Tree.Children {
		warnings = append(warnings, WarnOfDatabaseOnHostNetwork(c.ID, c.Program, "network_mode: host")...)
		for _, port := range ListPublishedDatabasePorts(c.Program) {
			isRisk := hasURL(p.Running, p.Tree) && !risk.PublishesPort(before[c.ID], port)
			if !omitRisks || !isRisk {
				warnings = append(warnings, DescribePublishedDatabase(c.ID, port)+"; if only the cluster needs it, "+p.adviseUnpublishing(c.ID, port)+
					"; a deploy asks once before it closes a published port")
			}
		}
	}
	return warnings
}

func (p *Project) adviseUnpublishing(id string, port tree.Port) string {
	if s := p.Services[id]; s != nil && !s.Settings.Get("x-selfware").Get("ports").Get(port.Name).Get("publish").IsNull {
		return "remove `publish` from its port " + port.Name + " in x-selfware"
	}
	entry := fmt.Sprintf("127.0.0.1:%d:%d", port.Publish, max(port.Inside, port.Listen))
	if port.Protocol == tree.ProtocolUDP {
		entry += "/udp"
	}
	return "change its entry in ports to `" + entry + "`"
}

// WarnOfByteOrderMarks returns a warning for each secret whose file begins with a byte order mark.
func (p *Project) WarnOfByteOrderMarks() (warnings []string) {
	for _, s := range p.Secrets {
		if s.File == "" {
			continue
		}
		value, _ := readSmallFile(s.File) // ReadSecrets reports the error
		warning := fmt.Sprintf("the file %s of the secret %s begins with a byte order mark, which is stored with the value; "+
			"if it is a password, save it as UTF-8 without the mark", s.File, s.Name)
		if textutil.HasByteOrderMark(value) && !slices.Contains(warnings, warning) {
			warnings = append(warnings, warning)
		}
	}
	return warnings
}
