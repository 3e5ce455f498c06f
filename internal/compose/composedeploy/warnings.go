package composedeploy

import (
	"fmt"
	"slices"

	"github.com/selfware/selfware/internal/base/textutil"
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

// WarnOfDatabaseOnHostNetwork returns a warning if a program is a database in a container without a network of its own.
// setting is the line of the file that asks for the network of the machine.
func WarnOfDatabaseOnHostNetwork(child string, p *tree.Program, setting string) []string {
	usualPort, found := recognizeDatabase(p)
	if !found || !containerOf(p).HostNetwork || mayListenOnlyOnLoopback(p) {
		return nil
	}
	if usualPort != 0 && slices.ContainsFunc(p.Ports, func(port tree.Port) bool { return port.Listen == usualPort }) {
		return nil // the node closes a declared port
	}
	port := "its port"
	if usualPort != 0 {
		port += fmt.Sprintf(" (usually %d)", usualPort)
	}
	return []string{fmt.Sprintf("the database %s uses the network of its node, so %s will be published there, and other machines can reach it; "+
		"if only the cluster needs it, remove `%s`, or let it listen only on 127.0.0.1", child, port, setting)}
}

// WarnOfDatabasesOnHostNetwork returns the warnings of WarnOfDatabaseOnHostNetwork for all services.
func (p *Project) WarnOfDatabasesOnHostNetwork() (warnings []string) {
	for _, c := range p.Tree.Children {
		warnings = append(warnings, WarnOfDatabaseOnHostNetwork(c.ID, c.Program, "network_mode: host")...)
	}
	return warnings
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
