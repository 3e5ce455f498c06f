package folder

import (
	"encoding/binary"
	"errors"

	"github.com/selfware/selfware/internal/wire/layout"
)

// CapabilityXattr is the extended attribute that holds the capabilities of a program; see capabilities(7).
const CapabilityXattr = "security.capability"

// The value of CapabilityXattr is a sequence of little-endian numbers of 32 bits: the version and flags, then one pair of
// masks in version 1 and two pairs in later versions. Version 3 adds the id of the root user for whom the value is valid.
const (
	capabilityVersionShift = 24
	capabilityEffective    = 1
	capabilityLenV1        = 12
	capabilityLenV2        = 20
	capabilityLenV3        = 24
)

var errBadCapability = errors.New("the extended attribute " + CapabilityXattr + " is malformed")

// shiftCapability converts a value of CapabilityXattr to one that is valid in the user namespace of containers, and
// nowhere else.
func shiftCapability(value []byte) ([]byte, error) {
	if len(value) < capabilityLenV1 {
		return nil, errBadCapability
	}
	header := binary.LittleEndian.Uint32(value)
	lengths := map[uint32]int{1: capabilityLenV1, 2: capabilityLenV2, 3: capabilityLenV3}
	if len(value) != lengths[header>>capabilityVersionShift] {
		return nil, errBadCapability
	}
	shifted := make([]byte, capabilityLenV2, capabilityLenV3)
	copy(shifted, value)
	binary.LittleEndian.PutUint32(shifted, 3<<capabilityVersionShift|header&capabilityEffective)
	return binary.LittleEndian.AppendUint32(shifted, layout.FirstID), nil
}
