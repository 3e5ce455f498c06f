package reaper

import (
	"os"
	"os/signal"
	"strconv"
	"syscall"
	"time"
	"unsafe"
)

// exitFailed is the exit code if the command cannot start. runc uses the same code.
const exitFailed = 255

// maxPendingSignals is how many signals may wait to be passed on to the command.
const maxPendingSignals = 64

func init() {
	if len(os.Args) != 2 || os.Args[1] != Word {
		return
	}
	argv := readList(argumentPrefix)
	if len(argv) == 0 {
		os.Exit(exitFailed)
	}
	hasTerminal := releaseTerminal()
	signals := make(chan os.Signal, maxPendingSignals)
	signal.Notify(signals)
	signal.Reset(syscall.SIGCHLD, syscall.SIGURG) // these are about the reaper itself; Go's runtime uses SIGURG
	pid, err := startCommand(argv, readList(variablePrefix), hasTerminal)
	if err != nil {
		reason := "cannot start: " + strconv.Quote(argv[0]) + ": " + err.Error()
		if hasTerminal {
			_, _ = os.Stderr.WriteString(reason + "\n")
		}
		_, _ = syscall.Write(StatusFD, []byte(reason)) // the agent may have exited
		os.Exit(exitFailed)
	}
	syscall.Close(StatusFD)
	go func() {
		for sig := range signals {
			_ = syscall.Kill(-pid, sig.(syscall.Signal)) // the command may have exited
		}
	}()
	status := reapUntilExit(pid)
	_ = syscall.Kill(-pid, syscall.SIGKILL) // usually its process group is empty
	reapRemainingProcesses()
	exitWithStatus(status)
}

// releaseTerminal gives up the controlling terminal, so that the command can take it. It returns false if there is none.
func releaseTerminal() bool {
	signal.Ignore(syscall.SIGHUP) // the kernel sends it at the release
	_, _, errno := syscall.Syscall(syscall.SYS_IOCTL, 0, syscall.TIOCNOTTY, 0)
	return errno == 0
}

func startCommand(argv, env []string, hasTerminal bool) (pid int, err error) {
	const setChildSubreaper = 36 // PR_SET_CHILD_SUBREAPER
	if _, _, errno := syscall.Syscall(syscall.SYS_PRCTL, setChildSubreaper, 1, 0); errno != 0 {
		return 0, errno
	}
	lastFD, err := strconv.Atoi(os.Getenv(lastFDKey))
	if err != nil {
		return 0, err
	}
	for fd := StatusFD; fd <= lastFD; fd++ {
		syscall.CloseOnExec(fd)
	}
	path, err := findProgram(argv[0], env)
	if err != nil {
		return 0, err
	}
	session := &syscall.SysProcAttr{Setsid: true, Setctty: hasTerminal}
	return syscall.ForkExec(path, argv, &syscall.ProcAttr{Env: env, Files: []uintptr{0, 1, 2}, Sys: session})
}

// reapUntilExit reaps orphans until the command has exited, and returns the command's status.
func reapUntilExit(command int) (status syscall.WaitStatus) {
	for {
		pid, err := syscall.Wait4(-1, &status, 0, nil)
		if pid == command {
			return status
		}
		if err != nil && err != syscall.EINTR {
			os.Exit(exitFailed)
		}
	}
}

// reapRemainingProcesses kills and reaps the reaper's children, and then the orphans that those leave, until none is left
// that it may kill.
func reapRemainingProcesses() {
	const maxPause = 100 * time.Millisecond
	pause := time.Millisecond
	for {
		pid, err := syscall.Wait4(-1, nil, syscall.WNOHANG, nil)
		switch {
		case pid > 0:
		case err != nil || killChildren() == 0:
			return
		default:
			time.Sleep(pause)
			pause = min(2*pause, maxPause)
		}
	}
}

// killChildren sends SIGKILL to the reaper's children, and returns how many have received it or have exited.
func killChildren() (count int) {
	entries, _ := os.ReadDir("/proc") // every container has it
	for _, entry := range entries {
		pid, err := strconv.Atoi(entry.Name())
		if err != nil {
			continue
		}
		reaped, err := syscall.Wait4(pid, nil, syscall.WNOHANG, nil) // it fails unless pid is a child
		if err == nil && (reaped == pid || syscall.Kill(pid, syscall.SIGKILL) == nil) {
			count++
		}
	}
	return count
}

// exitWithStatus exits with the code in status, or by its signal.
func exitWithStatus(status syscall.WaitStatus) {
	if !status.Signaled() {
		syscall.Exit(status.ExitStatus())
	}
	// Go's own handler would ignore the signal, or print a stack trace.
	const maskSize, signalBase = 8, 128
	var defaultAction [4]uint64
	syscall.RawSyscall6(syscall.SYS_RT_SIGACTION, uintptr(status.Signal()), uintptr(unsafe.Pointer(&defaultAction)), 0, maskSize, 0, 0)
	syscall.RawSyscall(syscall.SYS_PRCTL, syscall.PR_SET_DUMPABLE, 0, 0) // a core dump would replace the command's
	_ = syscall.Tgkill(os.Getpid(), syscall.Gettid(), status.Signal())
	syscall.Exit(signalBase + int(status.Signal()))
}
