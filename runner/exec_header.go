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

// This file reads the beginning of a program as exec does. Package debug/elf would read all of a
// file, and is not made for those of other users.

const (
	headSize   = 4096
	maxShebang = 256 // bytes that Linux reads of a #! line
	elfMagic   = "\x7fELF"
	elfHeader  = 64 // bytes
)

// architectures are the usual values of e_machine, as uname and Go name them.
var architectures = map[uint16]string{
	3: "i386", 8: "mips", 20: "ppc", 21: "ppc64", 22: "s390x", 40: "arm", 62: "x86_64 (amd64)", 183: "aarch64 (arm64)", 243: "riscv", 258: "loongarch",
}

// readHead returns the beginning of a regular file, for the user of a child.
func readHead(cred *syscall.Credential, path string) (head []byte, ok bool) {
	text, info, err := readAsUser(cred, path, headSize)
	return []byte(text), err == nil && info.Mode().IsRegular() && (text != "" || info.Size() == 0)
}

// shebang returns the words of a #! line. To Linux, a carriage return is a letter.
func shebang(head []byte) (words []string, ok bool) {
	line, _, _ := strings.Cut(string(head[:min(len(head), maxShebang)]), "\n")
	if line, ok = strings.CutPrefix(line, "#!"); !ok {
		return nil, false
	}
	return strings.FieldsFunc(line, func(c rune) bool { return c == ' ' || c == '\t' }), true
}

// elfOrder returns the byte order of an ELF file; nil if it is none.
func elfOrder(head []byte) binary.ByteOrder {
	switch {
	case len(head) < elfHeader || !bytes.HasPrefix(head, []byte(elfMagic)):
		return nil
	case head[5] == 2: // EI_DATA
		return binary.BigEndian
	}
	return binary.LittleEndian
}

func architectureOf(head []byte) string {
	order := elfOrder(head)
	if order == nil {
		return ""
	}
	machine := order.Uint16(head[18:])
	return cmp.Or(architectures[machine], fmt.Sprintf("number %d", machine))
}

// wrongArchitecture says so if a program is for another one than this program.
func wrongArchitecture(head []byte) string {
	self, _ := readHead(nil, "/proc/self/exe")
	its, ours := architectureOf(head), architectureOf(self)
	if its == ours || its == "" || ours == "" {
		return ""
	}
	return fmt.Sprintf("it is built for the architecture %s, and this machine is %s", its, ours)
}

// loaderOf returns the dynamic loader that an ELF file names in its head; "" if there is none.
func loaderOf(head []byte) string {
	const ptInterp = 3
	order := elfOrder(head)
	if order == nil {
		return ""
	}
	width, address := 8, order.Uint64
	if head[4] == 1 { // EI_CLASS: 32 bits
		width, address = 4, func(b []byte) uint64 { return uint64(order.Uint32(b)) }
	}
	from := func(offset uint64) []byte { return head[min(offset, uint64(len(head))):] }
	table, size, count := address(head[24+width:]), order.Uint16(head[30+3*width:]), order.Uint16(head[32+3*width:]) // of program headers
	for i := range uint64(count) {
		if entry := from(table + i*uint64(size)); len(entry) >= 2*width && order.Uint32(entry) == ptInterp {
			return unix.ByteSliceToString(from(address(entry[width:])))
		}
	}
	return ""
}
