package tree

import (
	"maps"
	"slices"
)

// DefaultNetwork is the network of a worker without ChildSpec.Networks. It exists even if Spec.Networks lacks it.
const DefaultNetwork = "default"

// MaxNetworks limits Spec.Networks.
const MaxNetworks = 256

// Network has the settings of a network of containers.
type Network struct {
	// Internal means that the network does not lead outside the tree.
	Internal bool `json:"internal,omitempty"`
	// Isolated means that the network does not connect its containers with each other.
	Isolated bool `json:"isolated,omitempty"`
	// AcrossNames means that the network also connects instances of named pools that have different names.
	AcrossNames bool `json:"across_names,omitempty"`
}

// validateNetworks checks the networks of the tree and of its workers.
func validateNetworks(s *Spec) (err error) {
	if len(s.Networks) > MaxNetworks {
		return specError("spec.networks.many", text(s.Name), numberText(MaxNetworks))
	}
	for _, name := range slices.Sorted(maps.Keys(s.Networks)) {
		if !ValidID(name) {
			return specError("spec.networks", text(s.Name), plainText(name))
		}
	}
	s.EachWorker(func(workerPath string, c *ChildSpec) {
		for i, name := range c.Networks {
			_, isDeclared := s.Networks[name]
			if err == nil && (!isDeclared && name != DefaultNetwork || i > 0 && name <= c.Networks[i-1]) {
				err = specError("spec.networks", text(workerPath), plainText(name))
			}
		}
	})
	return err
}
