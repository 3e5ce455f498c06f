package runner

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// This file parses the beginning of a program as exec does. Package debug/elf would read the whole file,
// and is not designed for untrusted input.

const (
	headSize      = 4096
	maxShebang    = 256 // bytes that Linux reads of a #! line
	elfMagic      = "\x7fELF"
	elfHeaderSize = 64 // bytes
)

// architectures are the usual values of e_machine, as uname and Go name them.
var architectures = map[uint16]string{
	3: "i386", 8: "mips", 20: "ppc", 21: "ppc64", 22: "s390x", 40: "arm", 62: "x86_64 (amd64)", 183: "aarch64 (arm64)", 243: "riscv", 258: "loongarch",
}

// readFileHead returns the first bytes of a regular file, if the child's user may read it.
func readFileHead(cred *syscall.Credential, path string) (head []byte, ok bool) {
	text, info, err := readPrefixAsUser(cred, path, headSize)
	return []byte(text), err == nil && info.Mode().IsRegular() && (text != "" || info.Size() == 0)
}

// parseShebang returns the words of a #! line. Like Linux, it treats a carriage return as part of a
// word.
func parseShebang(head []byte) (words []string, ok bool) {
	line, _, _ := strings.Cut(string(head[:min(len(head), maxShebang)]), "\n")
	line, ok = strings.CutPrefix(line, "#!")
	if !ok {
		return nil, false
	}
	return strings.FieldsFunc(line, func(c rune) bool { return c == ' ' || c == '\t' }), true
}

// elfByteOrder returns the byte order of an ELF file, or nil if head is not from an ELF file.
func elfByteOrder(head []byte) binary.ByteOrder {
	switch {
	case len(head) < elfHeaderSize || !bytes.HasPrefix(head, []byte(elfMagic)):
		return nil
	case head[5] == 2: // EI_DATA
		return binary.BigEndian
	}
	return binary.LittleEndian
}

func elfArchitecture(head []byte) string {
	order := elfByteOrder(head)
	if order == nil {
		return ""
	}
	machine := order.Uint16(head[18:])
	return cmp.Or(architectures[machine], fmt.Sprintf("number %d", machine))
}

// describeWrongArchitecture returns a message if a program is built for another architecture than this
// binary, and otherwise "".
func describeWrongArchitecture(head []byte) string {
	self, _ := readFileHead(nil, "/proc/self/exe")
	its, ours := elfArchitecture(head), elfArchitecture(self)
	if its == ours || its == "" || ours == "" {
		return ""
	}
	return fmt.Sprintf("it is built for the architecture %s, and this machine is %s", its, ours)
}

// elfLoaderPath returns the dynamic loader that an ELF file names in its head, or "" if there is none.
func elfLoaderPath(head []byte) string {
	const ptInterp = 3
	order := elfByteOrder(head)
	if order == nil {
		return ""
	}
	width, address := 8, order.Uint64
	if head[4] == 1 { // EI_CLASS: 32 bits
		width, address = 4, func(b []byte) uint64 { return uint64(order.Uint32(b)) }
	}
	from := func(offset uint64) []byte { return head[min(offset, uint64(len(head))):] }
	table := address(head[24+width:]) // of program headers
	size := order.Uint16(head[30+3*width:])
	count := order.Uint16(head[32+3*width:])
	for i := range uint64(count) {
		if entry := from(table + i*uint64(size)); len(entry) >= 2*width && order.Uint32(entry) == ptInterp {
			return unix.ByteSliceToString(from(address(entry[width:])))
		}
	}
	return ""
}
