package doctor

import (
	"cmp"
	"syscall"
)

func setDontFragment(network, _ string, c syscall.RawConn) error {
	level, option := syscall.IPPROTO_IP, syscall.IP_MTU_DISCOVER
	if network == "udp6" {
		level, option = syscall.IPPROTO_IPV6, syscall.IPV6_MTU_DISCOVER
	}
	var failed error
	err := c.Control(func(fd uintptr) { failed = syscall.SetsockoptInt(int(fd), level, option, syscall.IP_PMTUDISC_DO) })
	return cmp.Or(err, failed)
}
