package gossip

import (
	"crypto/aes"
	"crypto/cipher"
	"slices"
)

// This file writes memberlist's wire format for package doctor. memberlist's own Ping is not enough,
// because it has a fixed size and allows IP fragmentation.

const (
	labelMessage = 244
	unpadded     = 1 // version of the encryption
	// pingMessage is the message type followed by a MessagePack map. It has no reply address, so the
	// answer goes to the sender.
	pingMessage = "\x00\x82\xa5SeqNo\x00\xaaSourceNode\xa6doctor"
)

// Greeting returns the bytes with which every gossip connection and datagram of a cluster begins.
func Greeting(cluster string) []byte {
	return append([]byte{labelMessage, byte(len(cluster))}, cluster...)
}

// Ping returns a datagram, padded to size, that every member answers. It changes nothing on the member.
func (g *Gossip) Ping(size int) []byte {
	block, _ := aes.NewCipher(g.ring.GetPrimaryKey()) // the ring has checked the key
	gcm, _ := cipher.NewGCMWithRandomNonce(block)
	head := append(Greeting(g.cfg.ClusterID), unpadded)
	padding := make([]byte, max(0, size-len(head)-len(pingMessage)-gcm.Overhead()))
	return gcm.Seal(head, nil, slices.Concat([]byte(pingMessage), padding), []byte(g.cfg.ClusterID))
}
