package link

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"slices"
)

// Abridge gives the orders their digests. If d is Full, it moves those that the node holds to Kept: after an
// election that is nearly all. Only leaders compute digests, so if two versions differ in that, all is sent.
func (d *Down) Abridge(held []uint64) {
	var buf bytes.Buffer
	for i := range d.Orders {
		o := &d.Orders[i]
		if o.Delay > 0 || o.Program == nil || len(o.Program.UsesSecrets()) > 0 {
			continue // it comes with more than tree.Order says
		}
		if buf.Reset(); encMode.MarshalToBuffer(&o.Order, &buf) == nil {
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
		if kept = kept && o.Digest != 0; kept {
			d.Kept = append(d.Kept, o.Digest)
		}
		return kept
	})
}
