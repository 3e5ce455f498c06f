package drbd

import (
	"context"
	"encoding/binary"
	"net/netip"
	"slices"

	"github.com/vishvananda/netlink/nl"
	"golang.org/x/sys/unix"
)

// This file opens and closes the connection of a device.

// The numbers of attributes and their values, from linux/drbd_genl.h and linux/drbd.h.
const (
	groupContext = 2
	resourceName = 2
	ownAddress   = 3
	peerAddress  = 4

	groupNetwork     = 5
	sharedSecret     = 1
	secretAlgorithm  = 2
	verifyAlgorithm  = 4
	resendAlgorithm  = 5
	wireProtocol     = 6
	connectInterval  = 7  // in seconds
	writeTimeout     = 8  // in tenths of a second
	pingInterval     = 9  // in seconds
	pingTimeout      = 10 // in tenths of a second
	timeoutsToGiveUp = 13
	maxBuffers       = 14
	afterSplitBrain  = 18 // if one device is primary

	groupDisconnect = 12

	protocolC        = 3
	discardSecondary = 8
)

// Connect makes the device connect to its peer, now and whenever the connection is lost. The peer is lost if it answers no ping
// for patience seconds, or completes no write for six times as long.
func (d Device) Connect(ctx context.Context, own, peer netip.AddrPort, secret string, patience int) error {
	if err := StartGuard(ctx); err != nil {
		return err
	}
	if err := d.runSetup(ctx, "disk-options", d.minor(), freezesAlone); err != nil {
		return err
	}
	target := nl.NewRtAttr(groupContext|unix.NLA_F_NESTED, nil)
	target.AddRtAttr(resourceName, nl.ZeroTerminated(d.resource()))
	target.AddRtAttr(ownAddress, encodeAddress(own))
	target.AddRtAttr(peerAddress, encodeAddress(peer))
	network := nl.NewRtAttr(groupNetwork|unix.NLA_F_NESTED, nil)
	for setting, value := range map[int]string{
		sharedSecret: secret, secretAlgorithm: "sha256", verifyAlgorithm: "crc32c",
		resendAlgorithm: "sha256", // a catch-up then skips the blocks that are equal, as most are after a crash or in a new image
	} {
		network.AddRtAttr(setting, nl.ZeroTerminated(value))
	}
	for setting, value := range map[int]int{
		wireProtocol: protocolC, connectInterval: 3, maxBuffers: 8000,
		writeTimeout: 20 * patience, timeoutsToGiveUp: 3, pingInterval: 1, pingTimeout: 10 * patience,
		// To DRBD, a home that has given up looks like a split brain. This policy applies only if both bitmaps begin at the
		// same state, so that they cover all differences. The flag --discard-my-data would apply in any case.
		afterSplitBrain: discardSecondary,
	} {
		network.AddRtAttr(setting, nl.Uint32Attr(uint32(value)))
	}
	_, err := d.sendRequest(ctx, commandConnect, noMinor, target, network)
	return err
}

// encodeAddress returns a struct sockaddr_in.
func encodeAddress(address netip.AddrPort) []byte {
	familyAndPort := binary.BigEndian.AppendUint16(nl.Uint16Attr(unix.AF_INET), address.Port())
	return slices.Concat(familyAndPort, address.Addr().AsSlice(), make([]byte, 8))
}

// Disconnect closes the connection without asking the peer, and keeps the device from connecting again.
func (d Device) Disconnect(ctx context.Context) error {
	status, err := d.sendRequest(ctx, commandStatus, uint32(d.Minor))
	settings := findAttribute(status, groupContext)
	own, peer := findAttribute(settings, ownAddress), findAttribute(settings, peerAddress)
	if err != nil || own == nil || peer == nil {
		return err
	}
	target := nl.NewRtAttr(groupContext|unix.NLA_F_NESTED, nil)
	target.AddRtAttr(ownAddress, own)
	target.AddRtAttr(peerAddress, peer)
	_, err = d.sendRequest(ctx, commandDisconnect, noMinor, target, newForceOption(groupDisconnect))
	return err
}
