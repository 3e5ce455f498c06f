package host

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/selfware/selfware/internal/storage/store"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

// This file carries the calls of store.Node from the store's process to the agent. Both run the same binary, so the
// protocol may change freely. Each call has a connection of its own, with one call and one answer. Each of these is a
// frame: a length of four bytes, and that much JSON.

// maxFrame limits a frame. The largest is the list of folders in use.
const maxFrame = 64 << 20

type callKind string

const (
	callAttach     callKind = "attach" // the connection then carries bulletins, and stays open as long as both sides run
	callDial       callKind = "dial"   // the connection then leads to the peer
	callInUse      callKind = "in use"
	callCommands   callKind = "commands"
	callCanStart   callKind = "can start"
	callFreeze     callKind = "freeze" // a second call on the connection then thaws, and so does closing the connection
	callImageLacks callKind = "image lacks"
)

type call struct {
	Kind    callKind
	Peer    plan.Peer     `json:",omitzero"`
	Program *tree.Program `json:",omitempty"`
	Paths   []string      `json:",omitempty"`
	Limit   time.Duration `json:",omitempty"`
}

type answer struct {
	Error      string          `json:",omitempty"`
	Paths      []string        `json:",omitempty"`
	Volumes    []string        `json:",omitempty"`
	ImageLacks plan.ImageLacks `json:",omitzero"`
	Settings   Settings        `json:",omitzero"`
	Held       bool            `json:",omitempty"` // the result of a thaw
	Debug      bool            `json:",omitempty"` // the node logs at the level debug
}

// bulletin is a message of the store's process: a line of its log, or else the result of opening the store.
type bulletin struct {
	Log       *logLine `json:",omitempty"`
	OpenError string   `json:",omitempty"`
}

// writeFrame writes m with a single Write, so goroutines may share a connection.
func writeFrame[Message call | answer | bulletin](w io.Writer, m Message) error {
	text, err := json.Marshal(m)
	if err != nil {
		return err
	}
	_, err = w.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(text))), text...))
	return err
}

// readFrame reads one frame, and no byte beyond it.
func readFrame[Message call | answer | bulletin](r io.Reader) (m Message, err error) {
	var size uint32
	if err := binary.Read(r, binary.BigEndian, &size); err != nil {
		return m, err
	}
	if size > maxFrame {
		return m, fmt.Errorf("a message of %d bytes is too large", size)
	}
	text := make([]byte, size)
	if _, err := io.ReadFull(r, text); err != nil {
		return m, err
	}
	err = json.Unmarshal(text, &m)
	return m, err
}

func textOfError(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

func errorFromText(text string) error {
	if text == "" {
		return nil
	}
	return errors.New(text)
}

// answerCall carries out a call in the agent.
func answerCall(ctx context.Context, conn net.Conn, c call, node store.Node) {
	var a answer
	var peer net.Conn
	var thaw func() bool
	var err error
	switch {
	case c.Kind == callDial:
		peer, err = node.DialStore(ctx, c.Peer)
	case c.Kind == callInUse:
		a.Paths, err = node.FoldersInUse(ctx)
	case c.Kind == callCommands:
		a.Volumes, err = node.VolumesOfCommands(ctx)
	case c.Kind == callCanStart && c.Program != nil:
		err = node.CanStart(ctx, c.Program)
	case c.Kind == callFreeze:
		thaw, err = node.Freeze(ctx, c.Paths, c.Limit)
	case c.Kind == callImageLacks:
		a.ImageLacks, err = node.FindImageLacks(ctx)
	default:
		err = fmt.Errorf("the agent does not know the call %q", c.Kind)
	}
	a.Error = textOfError(err)
	_ = writeFrame(conn, a) // if the caller is gone, the copying ends at once
	if c.Kind == callDial && err == nil {
		copyBothWays(ctx, conn, peer)
	}
	if thaw != nil {
		_, _ = readFrame[call](conn) // whatever happens, the children are thawed
		_ = writeFrame(conn, answer{Held: thaw()})
	}
}

// copyBothWays connects the store's process with a peer, until one of them closes its connection or ctx ends.
func copyBothWays(ctx context.Context, process, peer net.Conn) {
	stop := context.AfterFunc(ctx, func() { peer.Close() })
	defer stop()
	sent := make(chan struct{})
	go func() {
		defer close(sent)
		defer peer.Close()
		_, _ = io.Copy(peer, process) // each side notices a broken connection by itself
	}()
	_, _ = io.Copy(process, peer)
	process.Close()
	peer.Close()
	<-sent
}

// remoteNode implements store.Node in the store's process. It is the path of the agent's socket.
type remoteNode string

// DialStore implements store.Node.
func (n remoteNode) DialStore(ctx context.Context, peer plan.Peer) (net.Conn, error) {
	conn, _, err := n.callAndKeepOpen(ctx, call{Kind: callDial, Peer: peer})
	return conn, err
}

// FoldersInUse implements store.Node.
func (n remoteNode) FoldersInUse(ctx context.Context) ([]string, error) {
	a, err := n.callAndClose(ctx, call{Kind: callInUse})
	return a.Paths, err
}

// VolumesOfCommands implements store.Node.
func (n remoteNode) VolumesOfCommands(ctx context.Context) ([]string, error) {
	a, err := n.callAndClose(ctx, call{Kind: callCommands})
	return a.Volumes, err
}

// CanStart implements store.Node.
func (n remoteNode) CanStart(ctx context.Context, program *tree.Program) error {
	_, err := n.callAndClose(ctx, call{Kind: callCanStart, Program: program})
	return err
}

// Freeze implements store.Node.
func (n remoteNode) Freeze(ctx context.Context, paths []string, limit time.Duration) (thaw func() bool, err error) {
	conn, _, err := n.callAndKeepOpen(ctx, call{Kind: callFreeze, Paths: paths, Limit: limit})
	if err != nil {
		return nil, err
	}
	return func() bool {
		defer conn.Close()
		if writeFrame(conn, call{Kind: callFreeze}) != nil {
			return false
		}
		a, err := readFrame[answer](conn)
		return err == nil && a.Held
	}, nil
}

// FindImageLacks implements store.Node.
func (n remoteNode) FindImageLacks(ctx context.Context) (plan.ImageLacks, error) {
	a, err := n.callAndClose(ctx, call{Kind: callImageLacks})
	return a.ImageLacks, err
}

func (n remoteNode) callAndClose(ctx context.Context, c call) (answer, error) {
	conn, a, err := n.callAndKeepOpen(ctx, c)
	if err == nil {
		conn.Close()
	}
	return a, err
}

// callAndKeepOpen makes a call. If the call succeeds, the caller must close the connection.
func (n remoteNode) callAndKeepOpen(ctx context.Context, c call) (net.Conn, answer, error) {
	var a answer
	conn, err := new(net.Dialer).DialContext(ctx, "unix", string(n))
	if err != nil {
		return nil, a, fmt.Errorf("cannot reach the agent: %w", err)
	}
	stop := context.AfterFunc(ctx, func() { conn.Close() })
	err = writeFrame(conn, c)
	if err == nil {
		a, err = readFrame[answer](conn)
	}
	switch {
	case !stop():
		err = ctx.Err()
	case err != nil:
		err = fmt.Errorf("the agent has not answered: %w", err)
	default:
		err = errorFromText(a.Error)
	}
	if err != nil {
		conn.Close()
		return nil, a, err
	}
	return conn, a, nil
}
