package composeroute

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/tree"
)

// Attachment says how a service is connected.
type Attachment struct {
	// Isolation says why the service cannot connect to other machines. It is empty if the service can.
	Isolation string
	// NotPublished says why Docker does not publish the ports of the service on all addresses. It is empty if Docker does.
	NotPublished string

	// Networks has the networks of the service, sorted by their keys. It is empty with network_mode: host.
	Networks []Network

	aliases  map[string][]string // the names in Docker of the networks on which an alias exists
	mode     string              // network_mode
	networks map[string]string   // those on which it can reach other services: the key in the Compose file, by the name in Docker
}

// Network is a network of Docker.
type Network struct {
	// Key is its key in the Compose file. Several keys may have the same NameInDocker.
	Key, NameInDocker string
	tree.Network
}

// ReadNetworks returns the attachment of each service, by its name.
func ReadNetworks(p *compose.Project) map[string]Attachment {
	all := make(map[string]Attachment)
	for _, s := range p.Services {
		all[s.Name] = readAttachment(p, s)
	}
	for _, s := range p.Services {
		if owner, isShared := strings.CutPrefix(all[s.Name].mode, "service:"); isShared {
			shared := all[owner]
			shared.mode = all[s.Name].mode
			all[s.Name] = shared
		}
	}
	return all
}

func readAttachment(p *compose.Project, s *compose.Service) Attachment {
	a := Attachment{mode: textOrVariable(s.Settings.Get("network_mode")), networks: make(map[string]string), aliases: make(map[string][]string)}
	switch a.mode {
	case "":
	case "none":
		a.Isolation = "it has network_mode: none"
		a.NotPublished = a.Isolation
		a.Networks = []Network{{Key: a.mode, NameInDocker: a.mode, Internal: true, Isolated: true}}
		return a
	case "bridge", "default":
		a.networks["bridge"] = "bridge"
		a.Networks = []Network{{Key: "bridge", NameInDocker: "bridge"}}
		return a
	default:
		a.networks[a.mode] = a.mode
		return a
	}
	joined := s.Settings.Get("networks").Items
	if len(joined) == 0 {
		joined = []*compose.Value{{Key: "default"}}
	}
	hasGateway, hasBridge := false, false
	for _, v := range joined {
		definition := p.Other.Get("networks").Get(v.Key)
		options := definition.Get("driver_opts")
		network := Network{
			Key: v.Key, NameInDocker: nameInDocker(p, v.Key, definition),
			Internal: mayBeSet(definition.Get("internal")), Isolated: isFalse(options.Get("com.docker.network.bridge.enable_icc").Text),
		}
		a.Networks = append(a.Networks, network)
		if !network.Isolated {
			a.networks[network.NameInDocker] = v.Key
		}
		for _, alias := range v.Get("aliases").Items {
			if !slices.Contains([]string{s.Name, s.Settings.Get("container_name").Text, s.Settings.Get("hostname").Text}, alias.Text) {
				a.aliases[alias.Text] = append(a.aliases[alias.Text], network.NameInDocker)
			}
		}
		if network.Internal {
			continue
		}
		hasGateway = true
		hasBridge = hasBridge || !isListed("macvlan ipvlan", definition.Get("driver").Text)
		if address := textOrVariable(options.Get("com.docker.network.bridge.host_binding_ipv4")); address != "" && address != "0.0.0.0" {
			a.NotPublished = fmt.Sprintf("its network %.100s publishes ports only on %.100s", v.Key, address)
		}
	}
	slices.SortFunc(a.Networks, func(a, b Network) int { return strings.Compare(a.Key, b.Key) })
	if !hasGateway {
		a.Isolation = "it is only on internal networks"
		a.NotPublished = a.Isolation
	} else if !hasBridge {
		a.NotPublished = "its networks use macvlan or ipvlan, which publish no ports"
	}
	return a
}

// mayBeSet reports whether a key of Compose is present, and is not false.
func mayBeSet(v *compose.Value) bool {
	return !v.IsNull && !isListed("false no n off", strings.ToLower(v.Text))
}

func nameInDocker(p *compose.Project, key string, definition *compose.Value) string {
	name := p.NormalizedName + "_" + key
	if external := definition.Get("external"); mayBeSet(external) {
		name = cmp.Or(external.Get("name").Text, key)
	}
	return cmp.Or(definition.Get("name").Text, name)
}

// CanReach reports whether a service can connect to another service.
func (a Attachment) CanReach(other Attachment) bool {
	for name := range a.networks {
		if other.networks[name] != "" {
			return true
		}
	}
	return a.mode == "host" && other.mode != "none"
}

// SeesName reports whether a host name of another service exists for this service. An alias exists only on its own networks.
func (a Attachment) SeesName(other Attachment, name string) bool {
	networks := other.aliases[name]
	return len(networks) == 0 || a.mode == "host" || slices.ContainsFunc(a.Networks, func(n Network) bool { return slices.Contains(networks, n.NameInDocker) })
}

// IsOnlyOnDefault reports whether the service has no network besides an ordinary network with the key default.
func (a Attachment) IsOnlyOnDefault() bool {
	return !slices.ContainsFunc(a.Networks, func(n Network) bool { return n.Key != tree.DefaultNetwork || n.Network != tree.Network{} })
}

// isOnNetwork reports whether the service is on a network with this name, in Docker or in the Compose file.
func (a Attachment) isOnNetwork(name string) bool {
	return a.networks[name] != "" || slices.Contains(slices.Collect(maps.Values(a.networks)), name)
}
