package importer

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/netreach"
)

// convertNetworks converts a project with the services a, b and c, which have these keys.
func convertNetworks(t *testing.T, networks string, keys [3]string) tree.Spec {
	t.Helper()
	text := "name: shop\nnetworks: {" + networks + "}\nservices:\n"
	for i, id := range []string{"a", "b", "c"} {
		text += "  " + id + ": {image: box, " + keys[i] + "}\n"
	}
	p, err := ConvertProject(filepath.Join(t.TempDir(), "compose.yaml"), []byte(text), composedeploy.Options{})
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return p.Tree
}

func TestNetworksAreHonoured(t *testing.T) {
	const onX, onY = "networks: [x]", "networks: [y]"
	for _, c := range []struct {
		networks string
		keys     [3]string
		want     string // the pairs that reach each other, and the services that reach the outside
	}{
		{"x: , y: {internal: true}", [3]string{onX, "networks: [x, y]", onY}, "ab bc a b"},
		{"x: ", [3]string{onX, "", "networks: {default: , x: }"}, "ac bc a b c"},
		{"default: {internal: true}", [3]string{}, "ab ac bc"},
		{"default: {internal: true}, x: ", [3]string{"networks: [default, x]"}, "ab ac bc a"},
		{"x: {name: one}, y: {name: one}", [3]string{onX, onY}, "ab a b c"},
		{"x: {external: true}", [3]string{onX, onX}, "ab a b c"},
		{"x: {driver_opts: {com.docker.network.bridge.enable_icc: 'false'}}", [3]string{onX, onX, onX}, "a b c"},
		{"", [3]string{"network_mode: none", "network_mode: none"}, "c"},
		{"", [3]string{"network_mode: bridge", "network_mode: bridge"}, "ab a b c"},
		{"x: {internal: true}", [3]string{onX, "network_mode: 'service:a', x-selfware: {ignore: [network_mode]}"}, "ab c"},
		{"x: {internal: true}", [3]string{onX + ", x-selfware: {schedule: '@daily'}", onX + ", ports: ['81:81']", "network_mode: host"}, "ab c"},
	} {
		s := convertNetworks(t, c.networks, c.keys)
		reach := netreach.Reach{netreach.MembershipsOf(&s)}
		var got []string
		for _, way := range strings.Fields("ab ac bc a b c") {
			if len(way) == 2 && reach.Connects("shop/"+way[:1], "shop/"+way[1:]) || len(way) == 1 && reach.LeadsOutside("shop/"+way) {
				got = append(got, way)
			}
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s with %q: got %q, want %q", c.networks, c.keys, got, c.want)
		}
	}
}

func TestOneCommonNetworkNeedsNoKey(t *testing.T) {
	s := convertNetworks(t, "x: ", [3]string{"networks: [x]", "networks: [x]", "networks: [x]"})
	if s.Networks != nil || s.Children[0].Networks != nil {
		t.Errorf("got %v and %v, which a cluster at level 8 refuses", s.Networks, s.Children[0].Networks)
	}
}

func TestAliasesExistOnTheirNetworks(t *testing.T) {
	s := convertNetworks(t, "x: , y: ", [3]string{
		"networks: {x: {aliases: [store, c]}}", "networks: {x: , y: {aliases: [store, api]}}", "networks: [y]",
	})
	for i, want := range []map[string]string{{"store": "shop/a", "c": "shop/a"}, {"store": "shop/a", "api": "shop/b"}, {"store": "shop/b", "api": "shop/b"}} {
		c := s.Children[slices.IndexFunc(s.Children, func(c tree.ChildSpec) bool { return c.ID == "abc"[i:i+1] })]
		if !maps.Equal(c.Program.Container.Hosts, want) {
			t.Errorf("%s has the hosts %v, want %v", c.ID, c.Program.Container.Hosts, want)
		}
	}
}

func TestUndeclaredNetworkIsRefused(t *testing.T) {
	for _, networks := range []string{"[backend]", "{back: , backend: {aliases: [x]}}"} {
		text := "name: shop\nnetworks: {back: {internal: true}}\nservices: {a: {image: box, networks: " + networks + "}}"
		_, err := ConvertProject(filepath.Join(t.TempDir(), "compose.yaml"), []byte(text), composedeploy.Options{})
		if err == nil || !strings.Contains(err.Error(), `no network "backend"`) {
			t.Errorf("%s: got %v", networks, err)
		}
	}
}

func TestCuttingOffANamedServiceIsARisk(t *testing.T) {
	const client = "environment: {URL: 'redis://b:6379'}"
	checkRisks(t, []editCase{
		{client, client + ", network_mode: none", []string{"a names b in its settings"}},
		{client + ", network_mode: none", client + ", network_mode: none, user: a", nil},
		{"user: a", "user: a, network_mode: none", nil},
	})
}
