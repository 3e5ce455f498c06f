package faults

import "syscall"

// These are names of nemeses.
const (
	// HangChild hangs a child that has a liveness check.
	HangChild = "hang-child"
	// StopAll stops all nodes. Afterwards, each child must return to its node.
	StopAll = "stop-all"
)

// A witness that sends heartbeats has WatchdogFlag in its command line. It hangs from HangSignal until ContinueSignal.
const (
	WatchdogFlag   = "-watchdog"
	HangSignal     = syscall.SIGUSR1
	ContinueSignal = syscall.SIGUSR2
)
