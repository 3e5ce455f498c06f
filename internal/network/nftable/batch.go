//go:build linux

package nftable

import (
	"bytes"
	"encoding/binary"
	"errors"
	"slices"

	"github.com/google/nftables"
	"github.com/google/nftables/expr"
	"github.com/vishvananda/netlink/nl"
	"golang.org/x/sys/unix"
)

// flagOwner is the kernel's NFT_TABLE_F_OWNER.
const flagOwner = 2

// A Chain is a base chain with the policy accept.
type Chain struct {
	Name     string
	Kind     nftables.ChainType
	Hook     uint32
	Priority nftables.ChainPriority
	Rules    []Rule
}

// A Batch collects changes to a table, which the kernel makes all at once or not at all.
type Batch struct {
	table    *Table
	messages []byte
	err      error
}

// NewBatch returns a batch without changes.
func (t *Table) NewBatch() *Batch { return &Batch{table: t} }

// Commit makes the changes.
func (b *Batch) Commit() error {
	if b.err != nil || len(b.messages) == 0 {
		return b.err
	}
	return b.table.sendBatch(b.messages)
}

// Equal reports whether two batches have the same changes. other may be nil.
func (b *Batch) Equal(other *Batch) bool {
	return other != nil && bytes.Equal(b.messages, other.messages)
}

// ClearTable removes all chains and sets.
func (b *Batch) ClearTable() {
	b.deleteTable()
	b.addTable()
}

func (b *Batch) addTable() {
	b.addChange(unix.NFT_MSG_NEWTABLE, unix.NLM_F_CREATE, NewStringAttr(unix.NFTA_TABLE_NAME, b.table.Name), newNumberAttr(unix.NFTA_TABLE_FLAGS, flagOwner))
}

func (b *Batch) deleteTable() {
	b.addChange(unix.NFT_MSG_DELTABLE, 0, NewStringAttr(unix.NFTA_TABLE_NAME, b.table.Name))
}

// SetChain adds a chain, or replaces its rules if it exists.
func (b *Batch) SetChain(c Chain) {
	hook := nl.NewRtAttr(unix.NLA_F_NESTED|unix.NFTA_CHAIN_HOOK, nil)
	hook.AddChild(newNumberAttr(unix.NFTA_HOOK_HOOKNUM, c.Hook))
	hook.AddChild(newNumberAttr(unix.NFTA_HOOK_PRIORITY, uint32(c.Priority)))
	b.addChange(unix.NFT_MSG_NEWCHAIN, unix.NLM_F_CREATE, NewStringAttr(unix.NFTA_CHAIN_TABLE, b.table.Name),
		NewStringAttr(unix.NFTA_CHAIN_NAME, c.Name), NewStringAttr(unix.NFTA_CHAIN_TYPE, string(c.Kind)), hook)
	table, chain := NewStringAttr(unix.NFTA_RULE_TABLE, b.table.Name), NewStringAttr(unix.NFTA_RULE_CHAIN, c.Name)
	b.addChange(unix.NFT_MSG_DELRULE, 0, table, chain)
	for _, r := range c.Rules {
		list := nl.NewRtAttr(unix.NLA_F_NESTED|unix.NFTA_RULE_EXPRESSIONS, nil)
		for _, e := range r {
			data, err := expr.Marshal(byte(b.table.Family), e)
			b.err = errors.Join(b.err, err)
			list.AddRtAttr(unix.NLA_F_NESTED|unix.NFTA_LIST_ELEM, data)
		}
		b.addChange(unix.NFT_MSG_NEWRULE, unix.NLM_F_CREATE|unix.NLM_F_APPEND, table, chain, list)
	}
}

// AddSet adds an empty set, unless it exists.
func (b *Batch) AddSet(name string, key nftables.SetDatatype) {
	id := uint32(len(b.messages)) // the kernel wants a number that is unique in the batch
	b.addChange(unix.NFT_MSG_NEWSET, unix.NLM_F_CREATE, NewStringAttr(unix.NFTA_SET_TABLE, b.table.Name), NewStringAttr(unix.NFTA_SET_NAME, name),
		newNumberAttr(unix.NFTA_SET_KEY_TYPE, key.GetNFTMagic()), newNumberAttr(unix.NFTA_SET_KEY_LEN, key.Bytes), newNumberAttr(unix.NFTA_SET_ID, id))
}

// UpdateSet changes a set that has the keys in previous, so that it has those in next.
func (b *Batch) UpdateSet(name string, previous, next map[string]bool) {
	b.changeKeys(unix.NFT_MSG_DELSETELEM, name, missingIn(next, previous))
	b.changeKeys(unix.NFT_MSG_NEWSETELEM, name, missingIn(previous, next))
}

// missingIn returns the keys of from that set lacks.
func missingIn(set, from map[string]bool) (missing []string) {
	for key := range from {
		if !set[key] {
			missing = append(missing, key)
		}
	}
	return missing
}

func (b *Batch) changeKeys(kind int, set string, keys []string) {
	const keysPerMessage = 1000 // a message has room for 64 KiB
	for chunk := range slices.Chunk(keys, keysPerMessage) {
		list := nl.NewRtAttr(unix.NLA_F_NESTED|unix.NFTA_SET_ELEM_LIST_ELEMENTS, nil)
		for _, key := range chunk {
			element := list.AddRtAttr(unix.NLA_F_NESTED|unix.NFTA_LIST_ELEM, nil)
			element.AddRtAttr(unix.NLA_F_NESTED|unix.NFTA_SET_ELEM_KEY, nil).AddRtAttr(unix.NFTA_DATA_VALUE, []byte(key))
		}
		b.addChange(kind, 0, NewStringAttr(unix.NFTA_SET_ELEM_LIST_TABLE, b.table.Name), NewStringAttr(unix.NFTA_SET_ELEM_LIST_SET, set), list)
	}
}

// addChange appends one message. It has no sequence number, so equal changes have equal bytes.
func (b *Batch) addChange(kind, flags int, attrs ...*nl.RtAttr) {
	request := NewRequest(kind, flags, b.table.Family, attrs...)
	request.Seq = 0
	b.messages = append(b.messages, request.Serialize()...)
}

// NewStringAttr returns an attribute of a message with a text.
func NewStringAttr(kind int, s string) *nl.RtAttr { return nl.NewRtAttr(kind, nl.ZeroTerminated(s)) }

func newNumberAttr(kind int, n uint32) *nl.RtAttr {
	return nl.NewRtAttr(kind, binary.BigEndian.AppendUint32(nil, n))
}

// NewRequest returns a message for nftables.
func NewRequest(kind, flags int, family nftables.TableFamily, attrs ...*nl.RtAttr) *nl.NetlinkRequest {
	request := nl.NewNetlinkRequest(unix.NFNL_SUBSYS_NFTABLES<<8|kind, flags)
	request.AddData(&nl.Nfgenmsg{NfgenFamily: uint8(family)})
	for _, attr := range attrs {
		request.AddData(attr)
	}
	return request
}

func encodeBatchLimit(kind int) []byte {
	request := nl.NewNetlinkRequest(kind, 0)
	request.AddRawData([]byte{unix.AF_UNSPEC, unix.NFNETLINK_V0, 0, unix.NFNL_SUBSYS_NFTABLES})
	return request.Serialize()
}
