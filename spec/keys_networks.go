package spec

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

var networkTable = table[tree.Network]{name: "networks", doc: "A network of the tree's containers. `{}` takes the defaults.",
	entries: []entry[tree.Network]{
		bind(entry[tree.Network]{name: "internal", field: "Network.Internal", examples: []any{true},
			doc: "The network does not lead outside. A container whose networks are all internal reaches only its own tree, and what its `uses` and `hosts` name in other trees."},
			boolKind(), false, func(n *tree.Network) *bool { return &n.Internal }),
		bind(entry[tree.Network]{name: "isolated", field: "Network.Isolated", examples: []any{true},
			doc: "The network does not connect its containers with each other, not even the instances of one child."},
			boolKind(), false, func(n *tree.Network) *bool { return &n.Isolated }),
		bind(entry[tree.Network]{name: "across_names", field: "Network.AcrossNames", examples: []any{true},
			doc: "The network also connects instances of named pools that have [different names](network.md#named-instances)."},
			boolKind(), false, func(n *tree.Network) *bool { return &n.AcrossNames }),
	}}

// treeNetworksEntry returns the key networks of a tree.
func treeNetworksEntry() entry[treeDraft] {
	return bind(entry[treeDraft]{name: "networks", field: "Spec.Networks",
		examples: []any{map[string]any{"front": map[string]any{}, "back": map[string]any{"internal": true}}},
		doc:      "The [networks](network.md#separate-networks) that the tree's containers can join, by name. The network `default` exists even if it is not listed."},
		limitedMapKind(dictKind("a map of networks, such as {front: {}, back: {internal: true}}", networkKind(), checkNetworkName), tree.MaxNetworks),
		nil, func(t *treeDraft) *map[string]tree.Network { return &t.spec.Networks })
}

// networkKind accepts the settings of a network. As in Compose, a name without a value takes the defaults.
func networkKind() kind[tree.Network] {
	settings := networkTable.asKind()
	return kind[tree.Network]{
		schema: map[string]any{"anyOf": []any{settings.schema, map[string]any{"type": "null"}}},
		read: func(r *reader, n *node) (tree.Network, bool) {
			if n.typ == nullValue {
				return tree.Network{}, true
			}
			return settings.read(r, n)
		},
		write: func(n tree.Network) string { return cmp.Or(settings.write(n), "{}") },
	}
}

func checkNetworkName(name string) string {
	if tree.ValidID(name) {
		return ""
	}
	return fmt.Sprintf("%q is not the name of a network: use 1 to 64 letters, digits, '-', '_' and '.'", textutil.Shorten(name, maxQuoted))
}

// childNetworksEntry returns the key networks of a worker.
func childNetworksEntry() entry[draft] {
	k := listKind("a list of networks, such as [front, back]")
	read := k.read
	k.read = func(r *reader, n *node) ([]string, bool) {
		names, ok := read(r, n)
		slices.Sort(names)
		return slices.Compact(names), ok
	}
	return bind(entry[draft]{name: "networks", workerOnly: true, field: "ChildSpec.Networks", examples: []any{[]any{tree.DefaultNetwork}},
		doc: "The [networks](network.md#separate-networks) of the container, from the tree's `networks`. It reaches another child of its tree only if they share a network. " +
			"Without this key a child is on `default`. A change restarts nothing."},
		k, nil, func(d *draft) *[]string { return &d.spec.Networks })
}

// checkNetworks reports the networks of d that the tree lacks, and networks on a container that uses the machine's network.
func (c *checker) checkNetworks(d *draft) {
	if len(d.spec.Networks) > 0 && d.templateOrSelf().container.HostNetwork {
		c.addError(d.nodeFor("networks"), "leave out one of the two", "a container with network: host cannot have networks")
		return
	}
	for _, name := range d.spec.Networks {
		if _, isDeclared := c.networks[name]; isDeclared || name == tree.DefaultNetwork {
			continue
		}
		short := textutil.Shorten(name, maxQuoted)
		hint := cmp.Or(didYouMean(name, slices.Sorted(maps.Keys(c.networks))), fmt.Sprintf("add networks: {%s: {}} at the top of the file", quoteYAML(short)))
		c.addError(d.nodeFor("networks"), hint, "networks: the tree has no network %q", short)
	}
}
