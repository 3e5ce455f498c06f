package drbd

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"slices"

	"github.com/vishvananda/netlink"
	"github.com/vishvananda/netlink/nl"
	"golang.org/x/sys/unix"
)

// This file sends the request of "drbdsetup connect" to the kernel itself. That program accepts the secret only on its
// command line, where every user of the machine could read it.

// The numbers of the kernel's interface, from linux/drbd_genl.h and linux/drbd.h.
const (
	commandConnect = 10
	resultNoError  = 101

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

	protocolC        = 3
	discardSecondary = 8
)

// Connect makes the device connect to its peer, now and whenever the connection is lost. The peer is lost if it answers no ping
// for patience seconds, or completes no write for six times as long.
func (d Device) Connect(ctx context.Context, own, peer netip.AddrPort, secret string, patience int) error {
	if err := runSetup(ctx, "disk-options", d.minor(), freezesAlone); err != nil {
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
	ctx, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	ended := make(chan error, 1)
	go func() { ended <- sendRequest(commandConnect, slices.Concat(target.Serialize(), network.Serialize())) }()
	select {
	case err := <-ended:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// encodeAddress returns a struct sockaddr_in.
func encodeAddress(address netip.AddrPort) []byte {
	familyAndPort := binary.BigEndian.AppendUint16(nl.Uint16Attr(unix.AF_INET), address.Port())
	return slices.Concat(familyAndPort, address.Addr().AsSlice(), make([]byte, 8))
}

func sendRequest(command byte, attributes []byte) error {
	family, err := netlink.GenlFamilyGet("drbd")
	if err != nil {
		return fmt.Errorf("cannot reach DRBD: %w", err)
	}
	// The header has the command, the version, two unused bytes, a minor number, and the flags. In the answer, the result
	// replaces the flags.
	const noMinor, resultOffset = ^uint32(0), 8
	header := slices.Concat([]byte{command, 1, 0, 0}, nl.Uint32Attr(noMinor), nl.Uint32Attr(0))
	request := nl.NewNetlinkRequest(int(family.ID), 0)
	request.AddRawData(append(header, attributes...))
	answers, err := request.Execute(unix.NETLINK_GENERIC, 0)
	if err != nil {
		return err
	}
	if len(answers) != 1 || len(answers[0]) < len(header) {
		return errors.New("DRBD has sent no result")
	}
	// The result of a change of state is positive if it has succeeded.
	if result := int32(binary.NativeEndian.Uint32(answers[0][resultOffset:])); result <= 0 || result > resultNoError {
		return fmt.Errorf("DRBD has refused with code %d; see the kernel's log", result)
	}
	return nil
}
