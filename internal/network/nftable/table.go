//go:build linux

package nftable

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/google/nftables"
	"golang.org/x/sys/unix"
)

// Keeper holds open files, such as the socket of a table, for the next agent.
type Keeper interface {
	Stored(name string) *os.File
	Store(name string, fd int) error
	Drop(name string) error
}

// A Table is an nftables table that only its socket can change. Its methods must not be called concurrently.
type Table struct {
	// Name consists of a prefix and the port of the socket, as in selfware0_4711. With the port in it, the name differs
	// from those of other nodes, and from that in a ruleset which was saved before the node started.
	Name   string
	Family nftables.TableFamily
	Socket *os.File
}

// Create returns a new, empty table.
func Create(family nftables.TableFamily, prefix string) (*Table, error) {
	fd, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_RAW|unix.SOCK_CLOEXEC, unix.NETLINK_NETFILTER)
	if err != nil {
		return nil, fmt.Errorf("cannot open a socket for nftables: %w", err)
	}
	t := &Table{Family: family, Socket: os.NewFile(uintptr(fd), "nftables")}
	var port string
	if err = unix.Bind(fd, &unix.SockaddrNetlink{Family: unix.AF_NETLINK}); err == nil {
		port, err = readSocketPort(t.Socket)
	}
	if err == nil {
		t.Name = prefix + "_" + port
		b := t.NewBatch()
		b.addTable()
		err = b.Commit()
	}
	if err != nil {
		t.Socket.Close()
		return nil, fmt.Errorf("cannot create an nftables table: %w", err)
	}
	return t, nil
}

// Adopt finds the table that a socket owns.
func Adopt(family nftables.TableFamily, socket *os.File) (*Table, error) {
	port, err := readSocketPort(socket)
	if err != nil {
		return nil, err
	}
	names, err := ListNames(family)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		if strings.HasPrefix(name, NamePrefix) && strings.HasSuffix(name, "_"+port) {
			return &Table{Name: name, Family: family, Socket: socket}, nil
		}
	}
	return nil, errors.New("its nftables table no longer exists")
}

// NamePrefix begins the names of all tables and interfaces that nodes add to a machine.
const NamePrefix = "selfware"

// ListNames returns the names of all tables of a family in this network namespace.
func ListNames(family nftables.TableFamily) (names []string, err error) {
	tables, err := new(nftables.Conn).ListTablesOfFamily(family)
	if err != nil {
		return nil, fmt.Errorf("cannot list the tables of nftables: %w", err)
	}
	for _, table := range tables {
		names = append(names, table.Name)
	}
	return names, nil
}

// ReadSet returns the keys in a set of the table.
func (t *Table) ReadSet(name string) (map[string]bool, error) {
	elements, err := new(nftables.Conn).GetSetElements(&nftables.Set{Table: &nftables.Table{Name: t.Name, Family: t.Family}, Name: name})
	if err != nil {
		return nil, fmt.Errorf("cannot read the set %s of the nftables table %s: %w", name, t.Name, err)
	}
	keys := make(map[string]bool)
	for _, e := range elements {
		keys[string(e.Key)] = true
	}
	return keys, nil
}

// Delete removes the table, even if other copies of its socket are open.
func (t *Table) Delete() error {
	b := t.NewBatch()
	b.deleteTable()
	if err := b.Commit(); err != nil {
		return fmt.Errorf("cannot delete the nftables table %s: %w", t.Name, err)
	}
	return nil
}

func readSocketPort(socket *os.File) (string, error) {
	address, err := unix.Getsockname(int(socket.Fd()))
	if own, ok := address.(*unix.SockaddrNetlink); ok {
		return strconv.FormatUint(uint64(own.Pid), 10), nil
	}
	return "", errors.Join(errors.New("the table's descriptor is no netlink socket"), err)
}

// sendBatch sends messages as one transaction. The kernel has handled them when the system call returns, and answers
// only those that have failed.
func (t *Table) sendBatch(messages []byte) error {
	fd := int(t.Socket.Fd())
	_ = readQueuedErrors(fd) // those of a killed agent
	batch := slices.Concat(encodeBatchLimit(unix.NFNL_MSG_BATCH_BEGIN), messages, encodeBatchLimit(unix.NFNL_MSG_BATCH_END))
	if len(batch) > 100_000 { // for hundreds of rules, or thousands of keys
		_ = unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_SNDBUFFORCE, len(batch))
	}
	if err := unix.Sendto(fd, batch, 0, &unix.SockaddrNetlink{Family: unix.AF_NETLINK}); err != nil {
		return err
	}
	return readQueuedErrors(fd)
}

// readQueuedErrors empties a netlink socket, and returns the first error that the kernel has sent to it.
func readQueuedErrors(fd int) (first error) {
	answer := make([]byte, unix.NLMSG_HDRLEN+4) // the rest repeats the request
	for {
		n, _, err := unix.Recvfrom(fd, answer, unix.MSG_DONTWAIT)
		switch {
		case errors.Is(err, unix.EAGAIN):
			return first
		case errors.Is(err, unix.ENOBUFS): // the first errors are still queued
		case err != nil:
			return err
		case first == nil && n == len(answer) && binary.NativeEndian.Uint16(answer[4:]) == unix.NLMSG_ERROR:
			if code := int32(binary.NativeEndian.Uint32(answer[unix.NLMSG_HDRLEN:])); code != 0 {
				first = syscall.Errno(-code)
			}
		}
	}
}
