package link

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"slices"
)

// Abridge sets the Digest of each order. If d is Full, it also replaces the orders whose digests are in
// held with entries in Kept. After an election, that is nearly all orders. Only leaders compute digests,
// so if two versions compute them differently, all orders are sent again.
func (d *Down) Abridge(held []uint64) {
	var buf bytes.Buffer
	for i := range d.Orders {
		o := &d.Orders[i]
		if o.Delay > 0 || o.Program == nil || len(o.Program.UsesSecrets()) > 0 {
			continue // the node gets more with this order than tree.Order contains, so always send it
		}
		buf.Reset()
		if encMode.MarshalToBuffer(&o.Order, &buf) == nil {
			sum := sha256.Sum256(buf.Bytes())
			o.Digest = binary.BigEndian.Uint64(sum[:])
		}
	}
	if !d.Full {
		return
	}
	held = slices.Sorted(slices.Values(held))
	d.Orders = slices.DeleteFunc(d.Orders, func(o Order) bool {
		_, kept := slices.BinarySearch(held, o.Digest)
		kept = kept && o.Digest != 0
		if kept {
			d.Kept = append(d.Kept, o.Digest)
		}
		return kept
	})
}
