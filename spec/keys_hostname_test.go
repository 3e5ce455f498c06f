package spec

import (
	"strings"
	"testing"
)

func TestHostGatewayGivesWayToAChildOfThatName(t *testing.T) {
	for sibling, want := range map[string]string{"db": "host-gateway", "host-gateway": "shop/host-gateway"} {
		s, err := Parse("shop.yaml", []byte("name: shop\nchildren: [{id: web, image: a, hosts: {gate: host-gateway}}, {id: "+sibling+", image: b}]"))
		if err != nil {
			t.Fatal(err)
		}
		if c := s.Children[0].Program.Container; c.Hosts["gate"] != want || (c.NeedsLevel().Level == 4) != (sibling == "db") {
			t.Errorf("beside %s: got %q, which needs %+v", sibling, c.Hosts, c.NeedsLevel())
		}
	}
}

func TestUnusableHostnamesAndDelays(t *testing.T) {
	for keys, want := range map[string]string{
		"run: a, hostname: rabbit":                         "has no image",
		"image: a, hostname: 'a b'":                        "must be a host name",
		"image: a, hostname: a." + strings.Repeat("a", 63): "at most 64",
		"run: a, probe: {exec: ok, delay: 1m}":             "shorter than start_timeout",
		"run: a, probe: {notify: true, delay: 1s}":         "no effect with notify",
	} {
		if _, err := Parse("shop.yaml", []byte("name: shop\nchildren: [{id: web, "+keys+"}]")); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", keys, err, want)
		}
	}
}
