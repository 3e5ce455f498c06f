package lineage

// maxBoots limits the length of Lineage.Boots. The oldest starts are kept, because they distinguish
// copies.
const maxBoots = 32

// Lineage lists the starts of a data dir since the last start that its cluster is known to have
// accepted. The zero value describes a data dir whose starts were not recorded.
type Lineage struct {
	First uint64   `cbor:"1,keyasint" json:"first"`           // number of the first start in Boots
	Last  uint64   `cbor:"2,keyasint" json:"last"`            // number of the current start
	Boots []string `cbor:"3,keyasint,omitempty" json:"boots"` // ids of the starts from First on
}

// Next returns the lineage after one more start.
func (l Lineage) Next(seq uint64, boot string) Lineage {
	if len(l.Boots) == 0 || seq <= l.First || seq > l.Last+1 {
		return Lineage{First: seq, Last: seq, Boots: []string{boot}}
	}
	// If the last start ended before its number was on disk, the number is used again.
	boots := append([]string(nil), l.Boots[:min(uint64(len(l.Boots)), seq-l.First)]...)
	if len(boots) < maxBoots && seq == l.First+uint64(len(boots)) {
		boots = append(boots, boot)
	}
	return Lineage{First: l.First, Last: seq, Boots: boots}
}

// Has reports whether the start with this number and id happened on the data dir, as far as is known.
// Starts before First are assumed to be its own.
func (l Lineage) Has(seq uint64, boot string) bool {
	if len(l.Boots) == 0 || seq < l.First {
		return true
	}
	i := seq - l.First
	return i < uint64(len(l.Boots)) && l.Boots[i] == boot
}

// Lacks reports whether the start with this number and id certainly did not happen on the data dir.
// Unlike Has, it draws no conclusion about starts that were cut off the end of the list. A node that
// exits again and again before its cluster has accepted it has many such starts.
func (l Lineage) Lacks(seq uint64, boot string) bool {
	cut := seq >= l.First+uint64(len(l.Boots)) && seq <= l.Last
	return !cut && !l.Has(seq, boot)
}

// Short returns the lineage with at most its first n starts.
func (l Lineage) Short(n int) Lineage {
	l.Boots = l.Boots[:min(n, len(l.Boots))]
	return l
}
