package exechelper

import (
	"errors"
	"syscall"
	"unsafe"
)

// Constants of Linux that package syscall lacks.
const (
	prSetNoNewPrivs    = 38
	prCapAmbient       = 47
	prCapAmbientRaise  = 2
	capabilityVersion3 = 0x20080522
)

// capHeader and capData are the arguments of capset(2).
type (
	capHeader struct {
		version uint32
		pid     int32
	}
	capData struct{ effective, permitted, inheritable uint32 }
)

func prctl(option, arg2, arg3 uintptr) (uintptr, error) {
	result, _, errno := syscall.Syscall6(syscall.SYS_PRCTL, option, arg2, arg3, 0, 0, 0)
	if errno != 0 {
		return 0, errno
	}
	return result, nil
}

// limitCapabilities is called before the helper switches to the child's user. It drops all other
// capabilities from the bounding set, and makes the kernel keep the current capabilities across the
// change of user.
func (p *Plan) limitCapabilities() error {
	if p.Capabilities == nil {
		return nil
	}
	for n := uintptr(0); ; n++ {
		has, err := prctl(syscall.PR_CAPBSET_READ, n, 0)
		if err == syscall.EINVAL {
			break // n is beyond the kernel's last capability
		}
		if err != nil {
			return err
		}
		if has == 0 || *p.Capabilities&(1<<n) != 0 {
			continue
		}
		if _, err := prctl(syscall.PR_CAPBSET_DROP, n, 0); err != nil {
			return errors.New("the node must run as root for that: " + err.Error())
		}
	}
	_, err := prctl(syscall.PR_SET_KEEPCAPS, 1, 0)
	return err
}

// setCapabilities is called after the helper has switched to the child's user.
func (p *Plan) setCapabilities() error {
	if p.Capabilities == nil {
		return nil
	}
	set := *p.Capabilities
	head := capHeader{version: capabilityVersion3}
	low, high := uint32(set), uint32(set>>32)
	data := [2]capData{{low, low, low}, {high, high, high}}
	if _, _, errno := syscall.RawSyscall(syscall.SYS_CAPSET, uintptr(unsafe.Pointer(&head)), uintptr(unsafe.Pointer(&data)), 0); errno != 0 {
		return errno
	}
	for n := range uintptr(64) { // for a user other than root, exec keeps only ambient capabilities
		if set&(1<<n) == 0 {
			continue
		}
		if _, err := prctl(prCapAmbient, prCapAmbientRaise, n); err != nil {
			return err
		}
	}
	return nil
}
