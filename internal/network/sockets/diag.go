package sockets

import (
	"encoding/binary"
	"net/netip"
	"strconv"
	"syscall"
)

// This file queries sock_diag(7). To produce /proc/net/tcp, the kernel walks its whole connection table.
// That takes milliseconds of CPU time even if the table is empty, and just when a program is starting.

const sockDiagByFamily = 20

// diagRequest is inet_diag_req_v2 with its header.
type diagRequest struct {
	syscall.NlMsghdr
	Family, Protocol, _, _ uint8
	States                 uint32
	_                      [48]byte
}

// diagMessage is inet_diag_msg.
type diagMessage struct {
	Family, _, _, _     uint8
	Port, _             [2]byte
	IP, _               [16]byte
	_                   [16]byte
	Queued, _, _, Inode uint32
}

func listFromSockDiag(network string) (all []Socket, err error) {
	fd, err := syscall.Socket(syscall.AF_NETLINK, syscall.SOCK_RAW|syscall.SOCK_CLOEXEC, syscall.NETLINK_INET_DIAG)
	if err != nil {
		return nil, err
	}
	defer syscall.Close(fd)
	req := diagRequest{Protocol: syscall.IPPROTO_TCP, States: 1 << stateListen}
	if network == "udp" {
		req = diagRequest{Protocol: syscall.IPPROTO_UDP, States: 1 << stateUnconnected}
	}
	req.NlMsghdr = syscall.NlMsghdr{Len: uint32(binary.Size(req)), Type: sockDiagByFamily, Flags: syscall.NLM_F_REQUEST | syscall.NLM_F_DUMP}
	for _, req.Family = range []uint8{syscall.AF_INET, syscall.AF_INET6} {
		text, _ := binary.Append(nil, binary.NativeEndian, req)
		if _, err := syscall.Write(fd, text); err != nil {
			return nil, err
		}
		if all, err = readSockDiagDump(fd, all); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// readSockDiagDump reads one sock_diag response from fd, and appends its sockets to all.
func readSockDiagDump(fd int, all []Socket) ([]Socket, error) {
	for buf := make([]byte, 8<<10); ; {
		n, err := syscall.Read(fd, buf)
		if err != nil {
			return nil, err
		}
		messages, err := syscall.ParseNetlinkMessage(buf[:n])
		if err != nil {
			return nil, err
		}
		for _, m := range messages {
			if m.Header.Type == syscall.NLMSG_DONE && len(m.Data) >= 4 && binary.NativeEndian.Uint32(m.Data) == 0 {
				return all, nil
			}
			var d diagMessage
			if _, err := binary.Decode(m.Data, binary.NativeEndian, &d); err != nil || m.Header.Type != sockDiagByFamily {
				return nil, syscall.EPROTONOSUPPORT
			}
			all = append(all, d.toSocket())
		}
	}
}

func (d diagMessage) toSocket() Socket {
	ip := netip.AddrFrom16(d.IP).Unmap()
	if d.Family == syscall.AF_INET {
		ip = netip.AddrFrom4([4]byte(d.IP[:]))
	}
	return Socket{netip.AddrPortFrom(ip, binary.BigEndian.Uint16(d.Port[:])), int(d.Queued), strconv.FormatUint(uint64(d.Inode), 10)}
}
