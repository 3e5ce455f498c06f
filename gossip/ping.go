package gossip

import (
	"crypto/aes"
	"crypto/cipher"
	"slices"
)

// This file writes memberlist's wire format, for doctor: memberlist's own Ping has one size, and allows fragments.

const (
	labelMessage = 244
	unpadded     = 1 // version of the encryption
	// pingMessage is the type and a map in MessagePack. It has no address, so the answer goes to the sender.
	pingMessage = "\x00\x82\xa5SeqNo\x00\xaaSourceNode\xa6doctor"
)

// Greeting returns what each connection and datagram to the gossip of a cluster begins with.
func Greeting(cluster string) []byte {
	return append([]byte{labelMessage, byte(len(cluster))}, cluster...)
}

// Ping returns a datagram, padded to a size, that each member answers. It changes nothing there.
func (g *Gossip) Ping(size int) []byte {
	block, _ := aes.NewCipher(g.ring.GetPrimaryKey()) // the ring has checked the key
	gcm, _ := cipher.NewGCMWithRandomNonce(block)
	head := append(Greeting(g.cfg.ClusterID), unpadded)
	padding := make([]byte, max(0, size-len(head)-len(pingMessage)-gcm.Overhead()))
	return gcm.Seal(head, nil, slices.Concat([]byte(pingMessage), padding), []byte(g.cfg.ClusterID))
}
