package drbd

import (
	"encoding/binary"
	"os"
)

// superblock is the beginning of DRBD's metadata in the format v08. Its numbers are big-endian.
type superblock struct {
	_            [56]byte // the size and the UUIDs
	Flags, Magic uint32
}

const (
	consistentFlag = 1
	// The magic number says whether the activity log must still be applied.
	cleanMagic   = 0x8374026b
	uncleanMagic = 0x8374026c
)

// IsConsistent reports whether the image is a complete copy, current or not. The device need not exist.
func (d Device) IsConsistent() bool {
	f, err := os.Open(d.metadataPath())
	if err != nil {
		return false
	}
	defer f.Close()
	var s superblock
	err = binary.Read(f, binary.BigEndian, &s)
	return err == nil && (s.Magic == cleanMagic || s.Magic == uncleanMagic) && s.Flags&consistentFlag != 0 && d.ImageSize() > 0
}
