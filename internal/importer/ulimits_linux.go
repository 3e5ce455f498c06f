package importer

import "golang.org/x/sys/unix"

// fixedHardLimit returns the hard limit of this process if not even root can raise it, as in most containers.
func fixedHardLimit(name string) uint64 {
	resource, bounded := map[string]int{
		"nofile": unix.RLIMIT_NOFILE, "nproc": unix.RLIMIT_NPROC, "memlock": unix.RLIMIT_MEMLOCK, "core": unix.RLIMIT_CORE,
		"msgqueue": unix.RLIMIT_MSGQUEUE, "sigpending": unix.RLIMIT_SIGPENDING, "nice": unix.RLIMIT_NICE, "rtprio": unix.RLIMIT_RTPRIO,
	}[name]
	mayRaise, err := unix.PrctlRetInt(unix.PR_CAPBSET_READ, unix.CAP_SYS_RESOURCE, 0, 0, 0)
	var own unix.Rlimit
	if bounded && err == nil && mayRaise == 0 && unix.Getrlimit(resource, &own) == nil {
		return own.Max
	}
	return unlimited
}
