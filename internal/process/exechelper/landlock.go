package exechelper

import (
	"errors"
	"os"
	"syscall"
	"unsafe"
)

// Constants of landlock(7) and open(2) that package syscall lacks.
const (
	sysLandlockCreateRuleset = 444
	sysLandlockAddRule       = 445
	sysLandlockRestrictSelf  = 446
	landlockAskVersion       = 1
	landlockRulePathBeneath  = 1
	openPathOnly             = 0x200000 // O_PATH
)

// The landlock rights that concern writes.
const (
	rightWriteFile     = 1 << 1
	rightChangeEntries = 0x1ff << 4 // two rights to remove entries of a folder, and seven to make them
	rightRefer         = 1 << 13
	rightTruncate      = 1 << 14
)

// pathBeneath is the argument of landlock_add_rule(2).
type pathBeneath struct {
	rights uint64
	fd     int32
}

// writableDevices can be written in every sandbox.
var writableDevices = []string{"/dev/null", "/dev/zero", "/dev/full", "/dev/tty"}

// RuleError says why landlock rights could not be granted for a path.
type RuleError struct {
	Path   string
	Rights uint64
	Err    error
}

func (e *RuleError) Error() string { return e.Err.Error() }

// LandlockVersion returns the version of landlock that the kernel has.
func LandlockVersion() (int, error) {
	version, _, errno := syscall.Syscall(sysLandlockCreateRuleset, 0, 0, landlockAskVersion)
	if errno != 0 {
		return 0, errors.New("the kernel has no landlock: " + errno.Error())
	}
	return int(version), nil
}

// landlockWriteRights returns the write rights that this version of landlock knows. The kernel refuses others.
func landlockWriteRights(version int) (file, folder uint64) {
	file, folder = rightWriteFile, rightChangeEntries
	if version >= 2 { // Linux 5.19; earlier versions forbid every move to another folder
		folder |= rightRefer
	}
	if version >= 3 { // Linux 6.2
		file |= rightTruncate
	}
	return file, folder
}

// restrictThread applies NoNewPrivs and Writes. It is called last, in the working directory of the
// child. Like the exec that follows, it acts on the calling thread.
func (p *Plan) restrictThread() error {
	if p.NoNewPrivs || p.LimitWrites {
		if _, err := prctl(prSetNoNewPrivs, 1, 0); err != nil {
			return err
		}
	}
	if !p.LimitWrites {
		return nil
	}
	version, err := LandlockVersion()
	if err != nil {
		return err
	}
	file, folder := landlockWriteRights(version)
	handled := file | folder
	ruleset, _, errno := syscall.Syscall(sysLandlockCreateRuleset, uintptr(unsafe.Pointer(&handled)), unsafe.Sizeof(handled), 0)
	if errno != 0 {
		return os.NewSyscallError("landlock_create_ruleset", errno)
	}
	defer syscall.Close(int(ruleset))
	for _, device := range writableDevices {
		if err := allowPath(ruleset, device, file); err != nil && !errors.Is(err, syscall.ENOENT) {
			return &RuleError{device, file, err}
		}
	}
	for _, path := range p.Writes {
		rights := file
		if info, err := os.Stat(path); err != nil {
			return err
		} else if info.IsDir() {
			rights |= folder
		}
		if err := allowPath(ruleset, path, rights); err != nil {
			return &RuleError{path, rights, err}
		}
	}
	if _, _, errno := syscall.Syscall(sysLandlockRestrictSelf, ruleset, 0, 0); errno != 0 {
		return errno
	}
	return nil
}

// allowPath adds a rule that grants rights for path and everything below it.
func allowPath(ruleset uintptr, path string, rights uint64) error {
	fd, err := syscall.Open(path, openPathOnly|syscall.O_CLOEXEC, 0)
	if err != nil {
		return os.NewSyscallError("open", err)
	}
	defer syscall.Close(fd)
	rule := pathBeneath{rights, int32(fd)}
	if _, _, errno := syscall.Syscall6(sysLandlockAddRule, ruleset, landlockRulePathBeneath, uintptr(unsafe.Pointer(&rule)), 0, 0, 0); errno != 0 {
		return os.NewSyscallError("landlock_add_rule", errno)
	}
	return nil
}
