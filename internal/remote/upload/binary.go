package upload

import (
	"bytes"
	"encoding/binary"
	"io"
	"os"
)

const linuxSystem = "Linux"

// binaryKind is the system and the architecture that a program was built for. A field is empty if it is not known.
type binaryKind struct{ system, arch string }

// elfMachine holds the fields of an ELF header that determine the architecture.
type elfMachine struct {
	machine         uint16
	is64, bigEndian bool
}

var elfArchitectures = map[elfMachine]string{
	{3, false, false}: "386", {62, true, false}: "amd64", {40, false, false}: "arm", {183, true, false}: "arm64",
	{21, true, true}: "ppc64", {21, true, false}: "ppc64le", {22, true, true}: "s390x", {243, true, false}: "riscv64",
	{258, true, false}: "loong64", {8, false, true}: "mips", {8, false, false}: "mipsle", {8, true, true}: "mips64", {8, true, false}: "mips64le",
}

// elfSystems are values of the field EI_OSABI.
var elfSystems = map[byte]string{0: linuxSystem, 2: "NetBSD", 3: linuxSystem, 6: "Solaris", 9: "FreeBSD", 12: "OpenBSD"}

// headerLen is how many bytes of a program identifyBinary needs.
const headerLen = 64

// readHeader returns the first headerLen bytes of a file, or all of a shorter file.
func readHeader(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(io.LimitReader(f, headerLen))
}

// identifyBinary reads the header at the beginning of a program.
func identifyBinary(head []byte) binaryKind {
	if len(head) < headerLen {
		return binaryKind{}
	}
	switch string(head[:4]) {
	case "\x7fELF":
		m := elfMachine{machine: binary.LittleEndian.Uint16(head[18:]), is64: head[4] == 2, bigEndian: head[5] == 2}
		if m.bigEndian {
			m.machine = binary.BigEndian.Uint16(head[18:])
		}
		return binaryKind{system: elfSystems[head[7]], arch: elfArchitectures[m]}
	case "\xcf\xfa\xed\xfe", "\xce\xfa\xed\xfe", "\xca\xfe\xba\xbe":
		return binaryKind{system: "macOS"}
	}
	if bytes.HasPrefix(head, []byte("MZ\x90\x00")) {
		return binaryKind{system: "Windows"}
	}
	return binaryKind{}
}

// runsOn reports whether a node with this architecture can usually run the program.
func (b binaryKind) runsOn(arch string) bool {
	return b.arch == arch || b.arch == "386" && arch == "amd64" || b.arch == "arm" && arch == "arm64"
}
