package folder

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"slices"
)

// Most of a manifest is hashes, and an update changes few of them. So a receiver that has an earlier manifest, the base,
// can send a fingerprint of each of its entries. The sender then leaves out the hashes of files that the base has.
//
// An abridged manifest is the number of runs, three numbers for each run, and an encoded manifest in which the hashes of
// all entries in these runs are zero. The numbers are unsigned varints.

// fingerprintLen is short, because a wrong match does no harm: the completed manifest then has the wrong digest.
const fingerprintLen = 8

// MaxFingerprintBytes limits the result of Manifest.Fingerprints.
const MaxFingerprintBytes = MaxEntries * fingerprintLen

type fingerprint [fingerprintLen]byte

// sharedRun says that count entries, beginning with first, have the same blocks as the entries of the base that begin with
// firstInBase.
type sharedRun struct {
	first, firstInBase, count int
}

var errBadRuns = errors.New("invalid manifest: its references to the earlier manifest are wrong")

func fingerprintOf(e *Entry) fingerprint {
	hash := sha256.New()
	for i := range e.Blocks {
		hash.Write(e.Blocks[i][:])
	}
	return fingerprint(hash.Sum(nil))
}

// Fingerprints returns a few bytes for each entry, which identify its content. They are the input for EncodeAbridged.
func (m *Manifest) Fingerprints() []byte {
	all := make([]byte, 0, len(m.Entries)*fingerprintLen)
	for i := range m.Entries {
		one := fingerprintOf(&m.Entries[i])
		all = append(all, one[:]...)
	}
	return all
}

// EncodeAbridged is like Encode, for a receiver that has the manifest with the given Fingerprints.
func (m *Manifest) EncodeAbridged(fingerprints []byte) ([]byte, error) {
	if len(fingerprints)%fingerprintLen != 0 {
		return nil, errors.New("the list of fingerprints is cut off")
	}
	runs, abridged := m.findSharedRuns(fingerprints), Manifest{Entries: slices.Clone(m.Entries)}
	data := binary.AppendUvarint(nil, uint64(len(runs)))
	for _, run := range runs {
		for _, number := range []int{run.first, run.firstInBase, run.count} {
			data = binary.AppendUvarint(data, uint64(number))
		}
		for i := run.first; i < run.first+run.count; i++ {
			abridged.Entries[i].Blocks = make([]Hash, len(m.Entries[i].Blocks))
		}
	}
	encoded, err := abridged.Encode()
	if err != nil {
		return nil, err
	}
	return append(data, encoded...), nil
}

func (m *Manifest) findSharedRuns(fingerprints []byte) (runs []sharedRun) {
	var base []fingerprint
	positions := make(map[fingerprint]int)
	for one := range slices.Chunk(fingerprints, fingerprintLen) {
		positions[fingerprint(one)] = len(base)
		base = append(base, fingerprint(one))
	}
	for i := 0; i < len(m.Entries); {
		inBase, found := positions[fingerprintOf(&m.Entries[i])]
		if !found || len(m.Entries[i].Blocks) == 0 {
			i++
			continue
		}
		run := sharedRun{first: i, firstInBase: inBase}
		for i < len(m.Entries) && inBase < len(base) && fingerprintOf(&m.Entries[i]) == base[inBase] {
			i, inBase, run.count = i+1, inBase+1, run.count+1
		}
		runs = append(runs, run)
	}
	return runs
}

// DecodeAbridged parses the result of EncodeAbridged, and completes it from base. The data may come from an untrusted
// source. The result is valid, but the caller must check its Digest.
func DecodeAbridged(data []byte, base *Manifest) (*Manifest, error) {
	runs, encoded, err := decodeRuns(data)
	if err != nil {
		return nil, err
	}
	m, err := Decode(encoded)
	if err != nil {
		return nil, err
	}
	end := 0
	for _, run := range runs {
		if run.first < end || run.first+run.count > len(m.Entries) || run.firstInBase+run.count > len(base.Entries) {
			return nil, errBadRuns
		}
		for i := range run.count {
			e, blocks := &m.Entries[run.first+i], base.Entries[run.firstInBase+i].Blocks
			if len(blocks) != len(e.Blocks) {
				return nil, errBadRuns
			}
			copy(e.Blocks, blocks)
		}
		end = run.first + run.count
	}
	return m, nil
}

func decodeRuns(data []byte) (runs []sharedRun, rest []byte, err error) {
	valid := true
	next := func() int {
		number, length := binary.Uvarint(data)
		if length <= 0 || number > MaxEntries {
			valid = false
			return 0
		}
		data = data[length:]
		return int(number)
	}
	for left := next(); left > 0 && valid; left-- {
		runs = append(runs, sharedRun{first: next(), firstInBase: next(), count: next()})
	}
	if !valid {
		return nil, nil, errBadRuns
	}
	return runs, data, nil
}
