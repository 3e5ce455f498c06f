package importer

import (
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/compose/composeroute"
	"github.com/selfware/selfware/tree"
)

// This file gives the tree and its children the networks of the project.

// writeNetworks sets the key networks of the tree and of its children. It must be called after the validation of single
// children, because a tree that has only one child would refuse its networks.
func (p *composeProject) writeNetworks() {
	members := slices.DeleteFunc(slices.Clone(p.services), func(s *composeService) bool {
		return s.c.leftOutBecause != "" || !s.c.hasImage() || s.usesHostNetwork()
	})
	if !p.needsNetworks(members) {
		return
	}
	names := make(map[string]string) // by the name in Docker, which several keys of the file may have
	for _, s := range members {
		var joined []string
		for _, network := range p.networks[s.Name].Networks {
			if names[network.NameInDocker] == "" {
				names[network.NameInDocker] = p.declareNetwork(network)
			}
			joined = append(joined, names[network.NameInDocker])
		}
		if len(joined) > 0 && s.c.findKey("networks") == nil {
			s.c.setKey("networks", yamlList(joined), s.peekSetting("networks", "network_mode"))
		}
	}
}

// needsNetworks is false if all services are on the same ordinary networks, which is as good as being on default. Such a project
// can then be deployed while its cluster is still at level 8.
func (p *composeProject) needsNetworks(members []*composeService) bool {
	if p.isFlat() && len(p.flat.Running.Networks) > 0 {
		return slices.ContainsFunc(members, func(s *composeService) bool { return !p.networks[s.Name].IsOnlyOnDefault() })
	}
	return slices.ContainsFunc(members, func(s *composeService) bool {
		own := p.networks[s.Name].Networks
		isRestricted := slices.ContainsFunc(own, func(n composeroute.Network) bool { return n.Network != tree.Network{} })
		return isRestricted || !slices.Equal(own, p.networks[members[0].Name].Networks)
	})
}

// declareNetwork adds a network to the tree, and returns its name there.
func (p *composeProject) declareNetwork(network composeroute.Network) string {
	declared, base := p.d.rootKeys.findOrAddKey("networks"), toIdentifier(network.Key)
	name := base
	for n := 2; declared.findKey(name) != nil; n++ {
		name = fmt.Sprintf("%.59s-%d", base, n)
	}
	var settings []string
	if network.Internal {
		settings = append(settings, "internal: true")
	}
	if network.Isolated {
		settings = append(settings, "isolated: true")
	}
	declared.findOrAddKey(name).value = "{" + strings.Join(settings, ", ") + "}"
	return name
}

// refuseUndeclaredNetworks refuses the networks of the service that the project lacks. A misspelled internal network would lead outside.
func (s *composeService) refuseUndeclaredNetworks() {
	declared := s.p.Other.Get("networks").Items
	for _, v := range s.Settings.Get("networks").Items {
		if v.Key != tree.DefaultNetwork && !slices.ContainsFunc(declared, func(d *compose.Value) bool { return d.Key == v.Key }) {
			s.c.refuseKey("networks", v, fmt.Sprintf("%s, because the project has no network %q; correct the name, or add it to `networks` at the top of the file",
				unknownValue, textutil.Shorten(v.Key, maxQuoted)))
			s.mistakenKeys = append(s.mistakenKeys, "networks")
		}
	}
}

// listMentions fills in composedeploy.Project.MentionedBy.
func (p *composeProject) listMentions() {
	p.flat.MentionedBy = make(map[string][]string)
	for _, s := range p.services {
		for _, client := range s.mentionedBy {
			p.flat.MentionedBy[s.c.id] = append(p.flat.MentionedBy[s.c.id], client.c.id)
		}
	}
}
