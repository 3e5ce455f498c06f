package drbd

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strconv"
	"strings"

	"github.com/selfware/selfware/internal/storage/mirror/steps"
)

// ReadDevices returns the state of all DRBD devices of the machine, by their minor number.
func ReadDevices() (map[int]steps.Device, error) {
	text, err := os.ReadFile(statusFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return parseStatus(string(text)), err
}

// parseStatus reads the format of /proc/drbd, in which each device has a line such as this one, and then lines with counters:
//
//	0: cs:Connected ro:Primary/Secondary ds:UpToDate/UpToDate C r-----
func parseStatus(text string) map[int]steps.Device {
	devices, minor, isIdle := make(map[int]steps.Device), -1, false
	for line := range strings.Lines(text) {
		words := strings.Fields(line)
		if len(words) > 1 && strings.HasPrefix(words[1], "cs:") {
			minor, _ = strconv.Atoi(strings.TrimSuffix(words[0], ":"))
			flags := words[len(words)-1]
			devices[minor] = steps.Device{IsFrozen: strings.HasPrefix(flags, "s"), IsHeld: strings.Index(flags, "u") == 3}
		}
		d, isDevice := devices[minor]
		if !isDevice {
			continue
		}
		for i, word := range words {
			key, value, _ := strings.Cut(word, ":")
			own, peer, _ := strings.Cut(value, "/")
			switch {
			case key == "cs":
				d.Link, isIdle = linkOf(value), value == "Connected"
				d.IsComparing = strings.HasPrefix(value, "Verify")
			case key == "ro":
				d.IsPrimary = own == "Primary"
			case key == "ds":
				d.Disk, d.PeerDisk = diskOf(own), diskOf(peer)
			case key == "oos":
				d.Differs = isIdle && value != "0"
			case key == "sync'ed", key == "verified":
				whole, _, _ := strings.Cut(strings.TrimSpace(value+strings.Join(words[i+1:], " ")), ".")
				d.Percent, _ = strconv.Atoi(whole)
			}
		}
		devices[minor] = d
	}
	return devices
}

// UnsyncedBytes returns how much of the device its peer is known to lack, or 0 if that cannot be read.
func (d Device) UnsyncedBytes() int64 {
	text, _ := os.ReadFile(statusFile)
	_, rest, _ := strings.Cut(string(text), fmt.Sprintf("\n%2d: cs:", d.Minor))
	rest, _, _ = strings.Cut(rest, " cs:")
	_, rest, _ = strings.Cut(rest, " oos:")
	var kibibytes int64
	_, _ = fmt.Sscan(rest, &kibibytes)
	return kibibytes << 10
}

func linkOf(state string) steps.Link {
	switch state {
	case "StandAlone", "Unconfigured":
		return steps.StandAlone
	case "Connected", "VerifyS", "VerifyT":
		return steps.Connected
	case "SyncSource", "SyncTarget", "PausedSyncS", "PausedSyncT", "WFBitMapS", "WFBitMapT", "WFSyncUUID", "StartingSyncS", "StartingSyncT":
		return steps.CatchingUp
	}
	return steps.Connecting
}

func diskOf(state string) steps.Disk {
	if state == "Diskless" || state == "Failed" || state == "DUnknown" {
		return steps.Diskless
	}
	return steps.Disk(state)
}
