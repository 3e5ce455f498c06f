//go:build linux

package uplink

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/google/nftables"
	"github.com/google/nftables/expr"
	"github.com/vishvananda/netlink/nl"
	"golang.org/x/sys/unix"
)

// Package nftables can neither set the flag "owner" nor use an inherited socket, so this file sends the messages itself.

// flagOwner is the kernel's NFT_TABLE_F_OWNER.
const flagOwner = 2

// A tableName consists of the uplink's interface and the port of the socket that owns the table, as in selfware0_4711.
// With the port in it, the name differs from that in a ruleset which was saved before the node started.
type tableName string

func (t tableName) splitParts() (link, port string) {
	link, port, _ = strings.Cut(string(t), "_")
	return link, port
}

func (t tableName) belongsToUplink() bool {
	link, port := t.splitParts()
	return isUplinkName(link) && port != ""
}

// hasTable reports whether one of the tables belongs to the interface with this name.
func hasTable(tables []tableName, link string) bool {
	return slices.ContainsFunc(tables, func(t tableName) bool { return strings.HasPrefix(string(t), link+"_") })
}

// listUplinkTables returns the tables of all uplinks that are in use in this network namespace.
func listUplinkTables() ([]tableName, error) {
	tables, err := new(nftables.Conn).ListTablesOfFamily(nftables.TableFamilyIPv4)
	if err != nil {
		return nil, fmt.Errorf("cannot list the tables of nftables: %w", err)
	}
	var names []tableName
	for _, table := range tables {
		if name := tableName(table.Name); name.belongsToUplink() {
			names = append(names, name)
		}
	}
	return names, nil
}

// An ownedTable is an nftables table that only its socket can change.
type ownedTable struct {
	name    tableName
	socket  *os.File
	content []byte // the messages with which this process has last filled the table
}

// newOwnedTable creates an empty table for the interface with this name.
func newOwnedTable(link string) (*ownedTable, error) {
	fd, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_RAW|unix.SOCK_CLOEXEC, unix.NETLINK_NETFILTER)
	if err != nil {
		return nil, fmt.Errorf("cannot open a socket for nftables: %w", err)
	}
	t := &ownedTable{socket: os.NewFile(uintptr(fd), "nftables")}
	var port string
	if err = unix.Bind(fd, &unix.SockaddrNetlink{Family: unix.AF_NETLINK}); err == nil {
		port, err = readSocketPort(t.socket)
	}
	if err == nil {
		t.name = tableName(link + "_" + port)
		err = t.sendBatch(t.encodeNewTable())
	}
	if err != nil {
		t.socket.Close()
		return nil, fmt.Errorf("cannot create an nftables table: %w", err)
	}
	return t, nil
}

// adoptOwnedTable finds the table that a socket owns, and the name of its interface.
func adoptOwnedTable(socket *os.File) (*ownedTable, string, error) {
	own, err := readSocketPort(socket)
	if err != nil {
		return nil, "", err
	}
	tables, err := listUplinkTables()
	if err != nil {
		return nil, "", err
	}
	for _, name := range tables {
		if link, port := name.splitParts(); port == own {
			return &ownedTable{name: name, socket: socket}, link, nil
		}
	}
	return nil, "", errors.New("its nftables table no longer exists")
}

func readSocketPort(socket *os.File) (string, error) {
	address, err := unix.Getsockname(int(socket.Fd()))
	if own, ok := address.(*unix.SockaddrNetlink); ok {
		return strconv.FormatUint(uint64(own.Pid), 10), nil
	}
	return "", errors.Join(errors.New("the table's descriptor is no netlink socket"), err)
}

// replaceChains replaces the whole table in one transaction, unless it already has these chains.
func (t *ownedTable) replaceChains(chains []chain) error {
	content := slices.Concat(t.encodeDeleteTable(), t.encodeNewTable())
	for _, c := range chains {
		content = append(content, t.encodeNewChain(c)...)
		for _, r := range c.rules {
			message, err := t.encodeNewRule(c, r)
			if err != nil {
				return err
			}
			content = append(content, message...)
		}
	}
	if bytes.Equal(content, t.content) {
		return nil
	}
	if err := t.sendBatch(content); err != nil {
		return fmt.Errorf("cannot fill the nftables table %s, which needs the kernel's modules for NAT: %w", t.name, err)
	}
	t.content = content
	return nil
}

func (t *ownedTable) deleteTable() error {
	if err := t.sendBatch(t.encodeDeleteTable()); err != nil {
		return fmt.Errorf("cannot delete the nftables table %s: %w", t.name, err)
	}
	return nil
}

func (t *ownedTable) encodeNewTable() []byte {
	return encodeChange(unix.NFT_MSG_NEWTABLE, unix.NLM_F_CREATE,
		newStringAttr(unix.NFTA_TABLE_NAME, string(t.name)), newNumberAttr(unix.NFTA_TABLE_FLAGS, flagOwner))
}

func (t *ownedTable) encodeDeleteTable() []byte {
	return encodeChange(unix.NFT_MSG_DELTABLE, 0, newStringAttr(unix.NFTA_TABLE_NAME, string(t.name)))
}

func (t *ownedTable) encodeNewChain(c chain) []byte {
	hook := nl.NewRtAttr(unix.NLA_F_NESTED|unix.NFTA_CHAIN_HOOK, nil)
	hook.AddChild(newNumberAttr(unix.NFTA_HOOK_HOOKNUM, c.hook))
	hook.AddChild(newNumberAttr(unix.NFTA_HOOK_PRIORITY, uint32(c.priority)))
	return encodeChange(unix.NFT_MSG_NEWCHAIN, unix.NLM_F_CREATE, newStringAttr(unix.NFTA_CHAIN_TABLE, string(t.name)),
		newStringAttr(unix.NFTA_CHAIN_NAME, c.name), newStringAttr(unix.NFTA_CHAIN_TYPE, string(c.kind)), hook)
}

func (t *ownedTable) encodeNewRule(c chain, r rule) ([]byte, error) {
	list := nl.NewRtAttr(unix.NLA_F_NESTED|unix.NFTA_RULE_EXPRESSIONS, nil)
	for _, e := range r {
		data, err := expr.Marshal(unix.NFPROTO_IPV4, e)
		if err != nil {
			return nil, err
		}
		list.AddRtAttr(unix.NLA_F_NESTED|unix.NFTA_LIST_ELEM, data)
	}
	return encodeChange(unix.NFT_MSG_NEWRULE, unix.NLM_F_CREATE|unix.NLM_F_APPEND,
		newStringAttr(unix.NFTA_RULE_TABLE, string(t.name)), newStringAttr(unix.NFTA_RULE_CHAIN, c.name), list), nil
}

func newStringAttr(kind int, s string) *nl.RtAttr { return nl.NewRtAttr(kind, nl.ZeroTerminated(s)) }

func newNumberAttr(kind int, n uint32) *nl.RtAttr {
	return nl.NewRtAttr(kind, binary.BigEndian.AppendUint32(nil, n))
}

// newRequest returns a message for nftables.
func newRequest(kind, flags int, family nftables.TableFamily, attrs ...*nl.RtAttr) *nl.NetlinkRequest {
	request := nl.NewNetlinkRequest(unix.NFNL_SUBSYS_NFTABLES<<8|kind, flags)
	request.AddData(&nl.Nfgenmsg{NfgenFamily: uint8(family)})
	for _, attr := range attrs {
		request.AddData(attr)
	}
	return request
}

// encodeChange returns one message of a batch. It has no sequence number, so equal changes have equal bytes.
func encodeChange(kind, flags int, attrs ...*nl.RtAttr) []byte {
	request := newRequest(kind, flags, nftables.TableFamilyIPv4, attrs...)
	request.Seq = 0
	return request.Serialize()
}

func encodeBatchLimit(kind int) []byte {
	request := nl.NewNetlinkRequest(kind, 0)
	request.AddRawData([]byte{unix.AF_UNSPEC, unix.NFNETLINK_V0, 0, unix.NFNL_SUBSYS_NFTABLES})
	return request.Serialize()
}

// sendBatch sends messages as one transaction. The kernel has handled them when the system call returns, and answers
// only those that have failed.
func (t *ownedTable) sendBatch(messages []byte) error {
	fd := int(t.socket.Fd())
	_ = readQueuedErrors(fd) // those of a killed agent
	batch := slices.Concat(encodeBatchLimit(unix.NFNL_MSG_BATCH_BEGIN), messages, encodeBatchLimit(unix.NFNL_MSG_BATCH_END))
	if len(batch) > 100_000 { // for a machine with hundreds of interfaces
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
