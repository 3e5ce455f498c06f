package gossip

import (
	"fmt"
	"reflect"
	"testing"

	"github.com/selfware/selfware/internal/base/lineage"
)

// TestManyStartsInARowAreNoCopies: a node that ends again and again, before its cluster has accepted
// it, is not taken for copies of itself, although not all of its starts are sent.
func TestManyStartsInARowAreNoCopies(t *testing.T) {
	var starts []Meta
	var l lineage.Lineage
	for seq := uint64(1); seq < 10; seq++ {
		boot := fmt.Sprint("b", seq)
		l = l.Next(seq, boot)
		data, err := Meta{Name: "n1", NodeID: "n1", BootSeq: seq, BootID: boot, ClusterAddr: "10.0.0.1:7401", Lineage: l}.encode()
		if err != nil {
			t.Fatal(err)
		}
		m, err := decodeMeta("n1."+boot, data)
		if err != nil {
			t.Fatal(err)
		}
		starts = append(starts, m)
	}
	for _, a := range starts {
		for _, b := range starts {
			if !mayShareDataDir(a, b) {
				t.Errorf("start %d and start %d are taken for different data dirs", a.BootSeq, b.BootSeq)
			}
		}
	}
}

// FuzzMeta: no description makes the decoder panic, and what it accepts is encoded and read again as
// the same.
func FuzzMeta(f *testing.F) {
	for _, m := range []Meta{
		{NodeID: "n1-1", BootID: "b1", Name: "n1", ClusterAddr: "10.0.0.1:7401"},
		{NodeID: "n1-1", BootID: "b1", BootSeq: 7, Version: "v2", Leaving: true},
	} {
		data, err := m.encode()
		if err != nil {
			f.Fatal(err)
		}
		f.Add(gossipName(m.NodeID, m.BootID), data)
	}
	f.Add("n.b", []byte{0xbf, 0x01, 0x9f, 0x9f, 0x9f, 0x9f, 0x9f})
	f.Fuzz(func(t *testing.T, name string, data []byte) {
		m, err := decodeMeta(name, data)
		if err != nil {
			return
		}
		again, err := m.encode()
		if err != nil {
			return // a shorter form of the same may be too long when it is written in full
		}
		m.Lineage = m.Lineage.Short(sentBoots)
		got, err := decodeMeta(name, again)
		if err != nil || !reflect.DeepEqual(got, m) {
			t.Fatalf("%x is read as %+v, and that as %+v (%v)", data, m, got, err)
		}
	})
}
