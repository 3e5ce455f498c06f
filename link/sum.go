package link

// Sum is the hash of a replica's state after a checksum entry in the log.
type Sum struct {
	Index uint64 `cbor:"1,keyasint"`
	Hash  string `cbor:"2,keyasint"` // SHA-256, hex
	// Form names the encoding that was hashed. Hashes with different forms cannot be compared,
	// because versions may encode the same state differently.
	Form string `cbor:"3,keyasint"`
}

// Replica says whether the state of a node's replica matches the majority. The zero value means that it
// has never differed.
type Replica struct {
	// Odd is true if the replica differs now. It is not used until it has a new copy of the state.
	Odd bool `cbor:"odd,omitempty"`
	// Says describes for people when and where the replica last differed.
	Says string `cbor:"says,omitempty"`
}
