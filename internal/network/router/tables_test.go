//go:build linux

package router

import (
	"maps"
	"testing"

	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/wire/netmap"
)

func TestKernelHasTheLatestLinks(t *testing.T) {
	need.Root(t)
	r, err := Create("test")
	if err != nil {
		t.Skipf("needs network namespaces and nftables: %v", err)
	}
	defer r.Close()
	one, two := [][2]uint32{{1, 1}}, [][2]uint32{{1, 2}, {2, 1}}
	for step, links := range [][][2]uint32{one, one, two, two, nil, nil, one} {
		if err := r.Apply(&Tables{Separation: netmap.Separation{Links: links}}); err != nil {
			t.Fatal(err)
		}
		stored, err := r.nft.GetSetElements(setNamed(linksSet))
		if err != nil {
			t.Fatal(err)
		}
		got := make(elements)
		for _, e := range stored {
			got[string(e.Key)] = ""
		}
		if !maps.Equal(got, encodeLinks(links)) {
			t.Errorf("P42: after step %d, the kernel has %q instead of the links %v", step, got, links)
		}
	}
}
