package fsm

import (
	"fmt"
	"time"

	"github.com/fxamacker/cbor/v2"

	"github.com/selfware/selfware/link"
	"github.com/selfware/selfware/tree"
)

// Schema is the version of the format of entries and snapshots that this build writes. It can
// read only this one; a node stops if it gets another.
const Schema = 1

// Type is the type of a command. Numbers are never used again.
type Type uint8

const (
	TypeInit Type = iota + 1
	TypeEvents
	TypeAssign
	TypeNodeUp
	TypeNodeLost
	TypeNodeLeft
	TypeDrain
	TypeApplyTree
	TypeDeleteTree
	TypeVerb
	TypeNodeFenced
	TypeChecksum
	TypeReturned
	TypeScale
	TypeNodeHealth
	TypePauseNode
	// TypeLevel raises the level. The new level is in Scale.Size. Builds of level 0 know this
	// field, so they can say that they are too old, and not that the entry is damaged.
	TypeLevel
	TypeBatch
	TypeEvict
	TypeForget
	TypeNodeStops
	TypeAccess
	TypeKeys
	TypeSecret
	TypeJobTick
	TypeRunJob
	TypeNotify
	typeEnd
)

// Command is one change. Only the field that belongs to its Type is set.
type Command struct {
	Type Type `cbor:"1,keyasint"`
	// Request is the id of a user's request. A repeated request gets the first answer.
	Request string `cbor:"2,keyasint,omitempty"`

	Init   *Init             `cbor:"10,keyasint,omitempty"`
	Events []tree.ChildEvent `cbor:"11,keyasint,omitempty"`
	Assign []tree.Assign     `cbor:"12,keyasint,omitempty"`
	Up     *NodeUp           `cbor:"13,keyasint,omitempty"`
	Node   *NodeRef          `cbor:"14,keyasint,omitempty"` // lost, fenced, left, drain, returned, forget, stops
	Tree   *tree.Spec        `cbor:"15,keyasint,omitempty"`
	Name   string            `cbor:"16,keyasint,omitempty"` // of the tree to delete
	Verb   *Verb             `cbor:"17,keyasint,omitempty"`
	By     string            `cbor:"18,keyasint,omitempty"`
	// Sum, for a checksum, is the hash that a majority of the voters has for an earlier checksum
	// entry; nil if none is known.
	Sum *link.Sum `cbor:"19,keyasint,omitempty"`
	// If, for apply, delete and a run, is the Tag that the tree must have, or TagNone if there must be
	// none. Empty: no condition.
	If string `cbor:"20,keyasint,omitempty"`

	// Worker, for events, is the id of their node if that is a worker node.
	Worker string `cbor:"22,keyasint,omitempty" level:"1"`

	Scale *Scale `cbor:"21,keyasint,omitempty"`

	Health *link.Health `cbor:"25,keyasint,omitempty"` // together with Node
	Pause  *PauseNode   `cbor:"26,keyasint,omitempty"`
	// Batch has applies and deletes of different trees: all are done, or none. Who asks is in By of
	// the batch.
	Batch []Command `cbor:"27,keyasint,omitempty"`
	Evict *Evict    `cbor:"28,keyasint,omitempty"`

	Access *AccessChange `cbor:"29,keyasint,omitempty"`
	Keys   *KeysChange   `cbor:"30,keyasint,omitempty"`
	Secret *SecretChange `cbor:"31,keyasint,omitempty"`
	Notify *NotifyChange `cbor:"35,keyasint,omitempty"`

	Tick *tree.JobTick `cbor:"42,keyasint,omitempty"`
	Run  *tree.RunJob  `cbor:"41,keyasint,omitempty"`
}

// Init is the first command of a cluster.
type Init struct {
	ClusterID string `cbor:"1,keyasint"`
	// Generation is raised by a forced recovery, so that no epoch is used twice.
	Generation uint64 `cbor:"2,keyasint"`
}

// NodeUp says that a session of a node began, and which lives the node has.
type NodeUp struct {
	Node  link.Node  `cbor:"1,keyasint"`
	Lives []tree.Ref `cbor:"2,keyasint"`
	// Apart, if the agent was restarted: the agent before may have restarted children while
	// disconnected.
	Apart bool `cbor:"3,keyasint,omitempty"`
	// Follows is the start (its Boot) that the node's data dir has had before this one. If another
	// start was accepted meanwhile, one of the two is of a copy, and this one is refused.
	Follows string `cbor:"4,keyasint,omitempty" level:"1"`
	// Key, Ephemeral and Envelope are those of Node. StateKey is the version of what the envelope has.
	Key       []byte `cbor:"5,keyasint,omitempty" level:"1"`
	Envelope  []byte `cbor:"6,keyasint,omitempty" level:"1"`
	StateKey  uint64 `cbor:"7,keyasint,omitempty" level:"1"`
	Ephemeral []byte `cbor:"8,keyasint,omitempty" level:"1"`
	// Worker: it is a worker node.
	Worker bool `cbor:"9,keyasint,omitempty" level:"1"`
	// Reported: the agent of the start in Follows has ended, and every restart that it made while
	// disconnected is in the log. No restarts need to be reserved for it, whatever Apart says.
	Reported bool `cbor:"10,keyasint,omitempty" level:"2"`
}

// NodeRef names a node since one of its starts. It is for lost, fenced, left, drain and returned
// (the node has obeyed its orders, and reported everything that it did while disconnected). For
// drain, On is whether to drain or to stop draining.
type NodeRef struct {
	ID     string `cbor:"1,keyasint"`
	Boot   string `cbor:"2,keyasint,omitempty"`
	Reason string `cbor:"3,keyasint,omitempty"`
	On     bool   `cbor:"4,keyasint,omitempty"`
	// Leased, for lost and left: the lease of the node may not have run out yet. So its exclusive
	// lives are not over before the node is fenced.
	Leased bool `cbor:"5,keyasint,omitempty"`
	// Apart, for lost and left: the agent may still run and restart children.
	Apart bool `cbor:"6,keyasint,omitempty"`
}

// Verb is a command of an operator: start, stop, restart, move, pause, resume or reset, or one
// about a rollout.
type Verb struct {
	Verb string `cbor:"1,keyasint"`
	Path string `cbor:"2,keyasint"`
	To   string `cbor:"3,keyasint,omitempty"` // node name or id
	Why  string `cbor:"4,keyasint,omitempty"` // for pause, resume and reset, for the record
	// Group, for restart and move, also restarts the siblings that a crash would restart.
	Group bool `cbor:"5,keyasint,omitempty" json:"group" level:"1"`
	// Version, for the revert of a rollout, is the spec to go back to, also if none is under way.
	Version int `cbor:"6,keyasint,omitempty" json:"version" level:"1"`
}

// PauseNode pauses a node, changes how long its pause lasts, or ends it.
type PauseNode struct {
	Node string `cbor:"1,keyasint"` // name or id
	// For is the longest time that it lasts; 0 ends it.
	For time.Duration `cbor:"2,keyasint,omitempty"`
	Why string        `cbor:"3,keyasint,omitempty"`
	// Due, for an end, says that the leader proposes it: it only counts if the time is over.
	Due bool `cbor:"4,keyasint,omitempty"`
}

// Evict moves children off a node that does not fit them any more.
type Evict struct {
	Node  string     `cbor:"1,keyasint"` // id
	Why   string     `cbor:"2,keyasint"`
	Lives []tree.Ref `cbor:"3,keyasint"`
}

// Scale sets the size of a pool.
type Scale struct {
	Path string `cbor:"1,keyasint"`
	Size int    `cbor:"2,keyasint,omitempty"`
}

// Entry is the content of one raft log entry.
type Entry struct {
	Schema   uint8         `cbor:"1,keyasint"`
	Time     time.Duration `cbor:"2,keyasint"` // cluster time
	Wall     int64         `cbor:"3,keyasint"` // Unix milliseconds, for display only
	Commands []Command     `cbor:"4,keyasint"`
}

var (
	encMode = must(cbor.CoreDetEncOptions().EncMode())
	// Unknown fields are refused, like unknown types: if a build ignored them, replicas could
	// differ. Text need not be valid UTF-8, since it may contain what a program printed, and an
	// entry that is refused stops all nodes.
	decMode = must(cbor.DecOptions{
		MaxArrayElements: 4 << 20, MaxMapPairs: 4 << 20, MaxNestedLevels: 512,
		ExtraReturnErrors: cbor.ExtraDecErrorUnknownField, UTF8: cbor.UTF8DecodeInvalid,
	}.DecMode())
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// Encode returns the canonical bytes of an entry (RFC 8949, core deterministic encoding). It
// refuses entries that Apply would refuse: once in the log, such an entry would stop every node.
func (e Entry) Encode() ([]byte, error) {
	e.Schema = Schema
	data, err := encMode.Marshal(e)
	if err != nil {
		return nil, fmt.Errorf("cannot encode a log entry: %w", err)
	}
	if _, err := decode(data); err != nil {
		return nil, err
	}
	return data, nil
}

// fits checks that every input has its own position in the entry, so that no epoch is used twice
// (P1). Each event, each assign and each part of a batch is an input; any other command is one.
func (e Entry) fits() error {
	if inputs := e.inputs(); inputs > tree.MaxInputs {
		return fmt.Errorf("cannot put %d inputs into one log entry: the limit is %d", inputs, tree.MaxInputs)
	}
	return nil
}

// inputs returns how many positions the commands of the entry can need.
func (e *Entry) inputs() (n int) {
	for i := range e.Commands {
		n += e.Commands[i].Inputs()
	}
	return n
}

// Inputs returns how many positions of an entry the command can need.
func (c *Command) Inputs() int { return max(1, len(c.Events)+len(c.Assign)+len(c.Batch)) }

// decode reads an entry. After an error, this build must stop.
func decode(data []byte) (Entry, error) {
	var e Entry
	if err := decMode.Unmarshal(data, &e); err != nil {
		return e, fmt.Errorf("cannot decode a log entry: %w", err)
	}
	if e.Schema != Schema {
		return e, fmt.Errorf("cannot apply a log entry of schema %d: this build knows %d; run a newer selfware-node", e.Schema, Schema)
	}
	if err := e.fits(); err != nil {
		return e, err
	}
	for i := range e.Commands {
		if err := e.Commands[i].known(); err != nil {
			return e, err
		}
	}
	return e, nil
}

// known refuses a command that this build cannot apply correctly.
func (c *Command) known() error {
	ok := true
	switch c.Type {
	case TypeInit:
		ok = c.Init != nil
	case TypeNodeUp:
		ok = c.Up != nil
	case TypeNodeLost, TypeNodeLeft, TypeNodeFenced, TypeDrain, TypeReturned, TypeForget, TypeNodeStops:
		ok = c.Node != nil
	case TypeApplyTree:
		ok = c.Tree != nil
	case TypeVerb:
		ok = c.Verb != nil
	case TypeScale:
		ok = c.Scale != nil
	case TypeLevel:
		if ok = c.Scale != nil; ok && c.Scale.Size > MaxLevel {
			return fmt.Errorf("cannot go on at level %d: this build knows %d at most; run a newer selfware-node", c.Scale.Size, MaxLevel)
		}
	case TypeNodeHealth:
		ok = c.Node != nil && c.Health != nil
	case TypePauseNode:
		ok = c.Pause != nil
	case TypeBatch:
		return c.knownBatch()
	case TypeEvict:
		ok = c.Evict != nil
	case TypeAccess:
		ok = c.Access != nil && c.Access.wellFormed()
	case TypeKeys:
		ok = c.Keys != nil
	case TypeSecret:
		ok = c.Secret != nil && c.Secret.Name != ""
	case TypeNotify:
		ok = c.Notify != nil
	case TypeJobTick:
		ok = c.Tick != nil
	case TypeRunJob:
		ok = c.Run != nil
	case TypeEvents, TypeAssign, TypeDeleteTree, TypeChecksum:
	default:
		return fmt.Errorf("cannot apply a command of unknown type %d; run a newer selfware-node", c.Type)
	}
	if !ok {
		return fmt.Errorf("cannot apply a command of type %d without its body", c.Type)
	}
	return nil
}
