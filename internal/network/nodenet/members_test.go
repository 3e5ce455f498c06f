//go:build linux

package nodenet

import (
	"fmt"
	"net/netip"
	"testing"

	"github.com/selfware/selfware/internal/wire/netmap"
)

func TestAddressesAreKeptAndUsedInRotation(t *testing.T) {
	book, inUse := addressBook{byKey: make(map[string]netip.Addr)}, make(map[netip.Addr]*member)
	choose := func(path string, block netip.Prefix) netip.Addr {
		addr, err := book.choose(path, block, inUse)
		if err != nil {
			t.Fatal(err)
		}
		return addr
	}
	block := netip.MustParsePrefix("10.208.0.0/22")
	first := choose("shop/db", block)
	if other, again := choose("blog/db", block), choose("shop/db", block); other == first || again != first {
		t.Errorf("after %s, another child got %s, and the same child %s", first, other, again)
	}
	if moved := choose("shop/db", netmap.LocalBlock); !netmap.LocalBlock.Contains(moved) {
		t.Errorf("with another block, the child got %s", moved)
	}
	for i := range netmap.MaxContainers {
		inUse[choose(fmt.Sprint("shop/web/", i), block)] = new(member)
	}
	if addr, err := book.choose("blog/db", block, inUse); err == nil || len(inUse) != netmap.MaxContainers {
		t.Errorf("a block with %d containers gave out %s", len(inUse), addr)
	}
}
