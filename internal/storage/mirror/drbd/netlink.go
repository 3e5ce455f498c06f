package drbd

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/vishvananda/netlink"
	"github.com/vishvananda/netlink/nl"
	"golang.org/x/sys/unix"
)

// This file sends requests to DRBD without the program drbdsetup, for two reasons. That program accepts the secret only on
// its command line, where every user of the machine could read it. And the commands that end a freeze must work while memory is
// short, when the start of a program can stall the whole agent for minutes.

// The numbers of the kernel's interface, from linux/drbd_genl.h and linux/drbd.h.
const (
	commandStatus     = 2
	commandConnect    = 10
	commandDisconnect = 11
	commandDetach     = 18
	commandSuspend    = 23
	commandResume     = 24

	groupDetach = 13
	forceOption = 1 // in groupDetach and groupDisconnect

	// noMinor is for the commands about a connection.
	noMinor = ^uint32(0)
	// A result from 1 to resultNoError means success.
	resultNoError = 101
)

func newForceOption(group int) *nl.RtAttr {
	options := nl.NewRtAttr(group|unix.NLA_F_NESTED, nil)
	options.AddRtAttr(forceOption, []byte{1})
	return options
}

// sendRequest returns the attributes of DRBD's answer.
func (d Device) sendRequest(ctx context.Context, command byte, minor uint32, groups ...*nl.RtAttr) ([]byte, error) {
	// The header has the command, the version, two unused bytes, the minor number, and flags.
	message := slices.Concat([]byte{command, 1, 0, 0}, nl.Uint32Attr(minor), nl.Uint32Attr(0))
	for _, group := range groups {
		message = append(message, group.Serialize()...)
	}
	return d.runCommand(ctx, commandTimeout, func(context.Context) ([]byte, error) { return exchangeMessage(message) })
}

func exchangeMessage(message []byte) (attributes []byte, err error) {
	family, err := netlink.GenlFamilyGet("drbd")
	if err != nil {
		return nil, fmt.Errorf("cannot reach DRBD: %w", err)
	}
	request := nl.NewNetlinkRequest(int(family.ID), 0)
	request.AddRawData(message)
	answers, err := request.Execute(unix.NETLINK_GENERIC, 0)
	if err != nil {
		return nil, fmt.Errorf("cannot reach DRBD: %w", err)
	}
	const resultOffset, headerSize = 8, 12 // the result replaces the flags
	if len(answers) != 1 || len(answers[0]) < headerSize {
		return nil, errors.New("DRBD has sent no result")
	}
	if result := int32(binary.NativeEndian.Uint32(answers[0][resultOffset:])); result <= 0 || result > resultNoError {
		return nil, fmt.Errorf("DRBD has refused with code %d; see the kernel's log", result)
	}
	return answers[0][headerSize:], nil
}

// findAttribute returns the value of the attribute with a number, or nil.
func findAttribute(attributes []byte, number uint16) []byte {
	all, _ := nl.ParseRouteAttr(attributes)
	for _, a := range all {
		if a.Attr.Type&nl.NLA_TYPE_MASK == number { // the mask also removes DRBD's flag for mandatory attributes
			return a.Value
		}
	}
	return nil
}
