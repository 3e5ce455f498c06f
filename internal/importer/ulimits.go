package importer

import (
	"fmt"
)

const (
	unlimited = ^uint64(0)
	// maxOpenFiles is the kernel's default of fs.nr_open, beyond which not even root can go.
	maxOpenFiles = 1 << 20
)

// parseLimit parses a number, an amount of bytes, or "infinity" or -1 for no limit.
func parseLimit(s string) (uint64, bool) {
	if s == "infinity" || s == "-1" {
		return unlimited, true
	}
	n, ok := parseBytes(s)
	return uint64(n), ok
}

// setUlimit carries over a soft and a hard limit. A limit that is too high for this machine is lowered,
// as systemd does. Otherwise a node would refuse to start the program.
func (c *child) setUlimit(name, soft, hard string, from *setting, read func(string) (uint64, bool)) {
	low, okLow := read(soft)
	high, okHigh := read(hard)
	if !okLow || !okHigh {
		c.noteBadValue(from, badValue)
		return
	}
	if most := c.highestUlimit(name); high > most {
		c.addRemark("%v: this machine does not allow %s: %s, so it is lowered.", from, name, formatLimit(high))
		low, high = min(low, most), most
	}
	value := formatLimit(low)
	if low != high {
		value = fmt.Sprintf("{soft: %s, hard: %s}", value, formatLimit(high))
	}
	c.setKey("ulimits."+name, value, from)
}

func formatLimit(n uint64) string {
	if n == unlimited {
		return "unlimited"
	}
	return fmt.Sprint(n)
}

// highestUlimit returns the highest limit that root can set on this machine, or on any machine for a portable child.
func (c *child) highestUlimit(name string) uint64 {
	most := unlimited
	if name == "nofile" {
		most = maxOpenFiles
	}
	if c.isPortable {
		return most
	}
	return min(most, fixedHardLimit(name))
}
