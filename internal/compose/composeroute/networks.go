package composeroute

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/compose"
)

// Attachment says how a service is connected.
type Attachment struct {
	// Isolation says why the service cannot connect to other machines. It is empty if the service can.
	Isolation string
	// NotPublished says why Docker does not publish the ports of the service on all addresses. It is empty if Docker does.
	NotPublished string

	mode     string            // network_mode
	networks map[string]string // those on which it can reach other services: the key in the Compose file, by the name in Docker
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
	a := Attachment{mode: textOrVariable(s.Settings.Get("network_mode")), networks: make(map[string]string)}
	switch a.mode {
	case "":
	case "none":
		a.Isolation = "it has network_mode: none"
		a.NotPublished = a.Isolation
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
		if !isFalse(options.Get("com.docker.network.bridge.enable_icc").Text) {
			a.networks[nameInDocker(p, definition)] = v.Key
		}
		if mayBeSet(definition.Get("internal")) {
			continue
		}
		hasGateway = true
		hasBridge = hasBridge || !isListed("macvlan ipvlan", definition.Get("driver").Text)
		if address := textOrVariable(options.Get("com.docker.network.bridge.host_binding_ipv4")); address != "" && address != "0.0.0.0" {
			a.NotPublished = fmt.Sprintf("its network %.100s publishes ports only on %.100s", v.Key, address)
		}
	}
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

func nameInDocker(p *compose.Project, definition *compose.Value) string {
	name := p.NormalizedName + "_" + definition.Key
	if external := definition.Get("external"); mayBeSet(external) {
		name = cmp.Or(external.Get("name").Text, definition.Key)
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

// isOnNetwork reports whether the service is on a network with this name, in Docker or in the Compose file.
func (a Attachment) isOnNetwork(name string) bool {
	return a.networks[name] != "" || slices.Contains(slices.Collect(maps.Values(a.networks)), name)
}
