package link

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/base/site"
)

func TestNodeDropsTheCertificatesOfRemovedNames(t *testing.T) {
	allNames := func(names ...string) PortsDown {
		all := NamedInstances{IsComplete: true, ByPath: make(map[string]*NamedInstance)}
		for _, name := range names {
			all.ByPath["saas/t/"+name] = new(NamedInstance)
		}
		return PortsDown{Named: all}
	}
	table := PortsDown{Sites: &site.Table{Listens: true, Routes: []site.Route{
		{Secure: true, Named: true, Host: "*.example.com", Address: "saas/t:http"},
		{Secure: true, Host: "www.example.com", Address: "saas/home:http"},
	}}}
	issued := PortsDown{Certificates: make(map[string]site.KeyPair)}
	for _, name := range []string{"a", "b", "c", "www"} {
		issued.Certificates[name+".example.com"] = site.KeyPair("pair")
	}
	var queued, known PortsDown
	queued.Merge(PortsDown{Certificates: map[string]site.KeyPair{"a.example.com": nil}})
	queued.Merge(table)
	for i, step := range []struct {
		news PortsDown
		want string
	}{
		{allNames("a", "b", "c"), ""}, {table, ""}, {issued, "a b c www"}, {table, "a b c www"}, {queued, "b c www"}, {allNames("c"), "c www"},
	} {
		known.Merge(step.news)
		if got := strings.ReplaceAll(strings.Join(slices.Sorted(maps.Keys(known.Certificates)), " "), ".example.com", ""); got != step.want {
			t.Fatalf("after step %d the node has %q, want %q", i, got, step.want)
		}
	}
}
