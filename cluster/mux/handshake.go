package mux

import (
	"bytes"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
)

const (
	magic     = "selfware/" // then one version character and a newline
	version   = '2'
	magicSize = len(magic) + 2
	nonceSize = 32
	macSize   = sha256.Size
	keySize   = 32
	maxID     = 64 // longest cluster or node id, in bytes
	startSize = 32
)

// Reply codes of the mux. Zero is not used, so that an empty reply never means acceptance.
const (
	codeAccepted byte = iota + 1
	codeVersion
	codeCluster // detail: the cluster id of the mux
	codeNoService
	codeStale
	_ // not used
	codeRefused
)

// Labels keep the MAC of one side from being used as the MAC of the other side.
const (
	labelMux    = "selfware mux 2 listener"
	labelDialer = "selfware mux 2 dialer"
)

// hello is the first message of the dialer.
type hello struct {
	purpose Purpose
	cluster string
	node    string
	nonce   [nonceSize]byte
	start   Start
	raw     []byte // as sent: the first half of the transcript
}

// reply is the answer of the mux.
type reply struct {
	code   byte
	detail string // accepted: the node id of the mux; else see the codes
	nonce  [nonceSize]byte
	start  Start
	mac    [macSize]byte
	raw    []byte // without the MAC: the second half of the transcript
}

func appendMagic(b []byte) []byte { return append(append(b, magic...), version, '\n') }

// checkMagic checks the first magicSize bytes of a message. Later versions must keep these
// bytes, so that both sides can tell which version the other one has.
func checkMagic(b []byte) error {
	if !bytes.HasPrefix(b, []byte(magic)) || b[magicSize-1] != '\n' {
		return fmt.Errorf("%w: it says %q", ErrNotSelfware, b)
	}
	if got := b[magicSize-2]; got != version {
		return fmt.Errorf("%w: ours is %c, theirs is %q", ErrVersion, version, got)
	}
	return nil
}

// newHello builds a hello.
func newHello(self Identity, p Purpose) hello {
	h := hello{purpose: p, cluster: self.ClusterID, node: self.NodeID}
	rand.Read(h.nonce[:]) // never fails: crypto/rand exits the process instead
	b := appendMagic(nil)
	b = append(b, byte(p), byte(len(h.cluster)), byte(len(h.node)))
	b = append(b, h.cluster...)
	b = append(b, h.node...)
	h.raw = self.Start.appendTo(append(b, h.nonce[:]...))
	return h
}

// readHello reads one hello and not a byte more. It allocates at most a few hundred bytes,
// whatever it receives.
func readHello(r io.Reader) (hello, error) {
	head := make([]byte, magicSize+3)
	if _, err := io.ReadFull(r, head); err != nil {
		return hello{}, eofToHungUp(err)
	}
	if err := checkMagic(head[:magicSize]); err != nil {
		return hello{}, err
	}
	h := hello{purpose: Purpose(head[magicSize])}
	nc, nn := int(head[magicSize+1]), int(head[magicSize+2])
	if nc == 0 || nc > maxID || nn == 0 || nn > maxID {
		return hello{}, fmt.Errorf("%w: ids of %d and %d bytes", ErrMalformed, nc, nn)
	}
	rest := make([]byte, nc+nn+nonceSize+startSize)
	if _, err := io.ReadFull(r, rest); err != nil {
		return hello{}, eofToHungUp(err)
	}
	h.cluster, h.node = string(rest[:nc]), string(rest[nc:nc+nn])
	copy(h.nonce[:], rest[nc+nn:])
	h.start = readStart(rest[nc+nn+nonceSize:])
	h.raw = append(head, rest...)
	if err := errors.Join(checkID("cluster id", h.cluster), checkID("node id", h.node)); err != nil {
		return hello{}, fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	return h, nil
}

// newAcceptReply returns the reply that accepts h. Its MAC proves that we hold the cluster key, and is
// valid only on the TLS connection with this binding.
func newAcceptReply(self Identity, key []byte, h hello, binding []byte) (rp reply, wire []byte) {
	rp = reply{code: codeAccepted, detail: self.NodeID}
	rand.Read(rp.nonce[:])
	rp.raw = self.Start.appendTo(append(encodeReplyHeader(rp.code, rp.detail), rp.nonce[:]...))
	rp.mac = transcriptMAC(key, labelMux, h.raw, rp.raw, binding)
	return rp, append(bytes.Clone(rp.raw), rp.mac[:]...)
}

// encodeReplyHeader encodes the beginning of a reply. A refusal consists of this header alone.
func encodeReplyHeader(code byte, detail string) []byte {
	b := append(appendMagic(nil), code, byte(len(detail)))
	return append(b, detail...)
}

// readReply reads one reply and not a byte more.
func readReply(r io.Reader) (reply, error) {
	head := make([]byte, magicSize+2)
	n, err := io.ReadFull(r, head)
	if err != nil && n > 0 && !bytes.HasPrefix(head, []byte(magic)[:min(n, len(magic))]) {
		return reply{}, fmt.Errorf("%w: it says %q", ErrNotSelfware, head[:n])
	}
	if err != nil {
		return reply{}, eofToHungUp(err)
	}
	if err := checkMagic(head[:magicSize]); err != nil {
		return reply{}, err
	}
	rp := reply{code: head[magicSize]}
	nd := int(head[magicSize+1])
	if nd > maxID {
		return reply{}, fmt.Errorf("%w: detail of %d bytes", ErrMalformed, nd)
	}
	size := nd
	if rp.code == codeAccepted {
		size += nonceSize + startSize + macSize
	}
	rest := make([]byte, size)
	if _, err := io.ReadFull(r, rest); err != nil {
		return reply{}, eofToHungUp(err)
	}
	rp.detail = string(rest[:nd])
	if rp.code == codeAccepted {
		copy(rp.nonce[:], rest[nd:])
		rp.start = readStart(rest[nd+nonceSize:])
		copy(rp.mac[:], rest[nd+nonceSize+startSize:])
		rp.raw = append(head, rest[:nd+nonceSize+startSize]...)
	}
	return rp, nil
}

// transcriptMAC returns the MAC of one side over the whole transcript. Each part carries its own
// lengths, so no two transcripts have the same bytes.
func transcriptMAC(key []byte, label string, parts ...[]byte) (mac [macSize]byte) {
	m := hmac.New(sha256.New, key)
	m.Write([]byte(label))
	for _, p := range parts {
		m.Write(p)
	}
	m.Sum(mac[:0])
	return mac
}

// eofToHungUp turns an EOF into ErrHungUp, and returns other errors, such as a passed deadline,
// unchanged.
func eofToHungUp(err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return ErrHungUp
	}
	return err
}

// checkID accepts 1 to 64 printable ASCII characters without spaces: ids are
// shown in logs and errors as they are.
func checkID(what, id string) error {
	if id == "" || len(id) > maxID {
		return fmt.Errorf("%s must have 1 to %d characters, not %d", what, maxID, len(id))
	}
	for i := range len(id) {
		if c := id[i]; c <= ' ' || c > '~' {
			return fmt.Errorf("%s %q may hold only printable ASCII without spaces", what, id)
		}
	}
	return nil
}
