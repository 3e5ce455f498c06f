package oci

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/selfware/selfware/internal/process/cgroupfs"
)

// FindRuntime returns the path of crun or runc, or an error that says why this node cannot run containers.
func FindRuntime() (string, error) {
	if os.Geteuid() != 0 {
		return "", errors.New("the node does not run as root")
	}
	if len(cgroupfs.LegacyHierarchies()) == 0 { // crun refuses a machine that has cgroup v1 beside v2
		if path, err := exec.LookPath("crun"); err == nil {
			return path, nil
		}
	}
	return findRunc()
}

func findRunc() (string, error) {
	for _, name := range []string{"runc", "/usr/sbin/runc"} {
		if path, err := exec.LookPath(name); err == nil {
			return path, nil
		}
	}
	return "", errors.New("runc is not installed; install the package runc")
}

// initPrograms are the init programs of distributions that are linked statically, and so run in any image.
var initPrograms = []string{"tini-static", "catatonit", "/usr/libexec/catatonit/catatonit", "/usr/libexec/podman/catatonit"}

// FindInit returns the path of the program that a container with Init runs as its first process.
func FindInit() (string, error) {
	for _, name := range initPrograms {
		if path, err := exec.LookPath(name); err == nil {
			return path, nil
		}
	}
	return "", errors.New("init: true needs tini-static or catatonit on this node; install the package catatonit")
}

// The files in the memory folder of a bundle.
const (
	configFile  = "config.json"
	processFile = "process.json"
	logFile     = "log.json"
	stateFolder = "state"
	notifyFile  = "notify"
)

// runcStateFile is the file in which runc keeps the state of a container. crun uses another name.
const runcStateFile = "state.json"

// runtimeArgs returns the start of a command line for the container of another bundle, or of b itself.
func (b *Bundle) runtimeArgs(runtime string, container *Bundle) []string {
	return []string{runtime, "--root", container.memoryPath(stateFolder), "--log", b.memoryPath(logFile), "--log-format", "json"}
}

// RunArgs returns the command line that starts the container. The runtime exits or stays as for ExecArgs.
func (b *Bundle) RunArgs(runtime string, terminal bool) []string {
	// runc would create a keyring for each container. All containers share one user, who may own only 200 keys. The
	// seccomp profile keeps containers from using keyrings anyway.
	args := append(b.runtimeArgs(runtime, b), "run", "--no-new-keyring", "--bundle", b.memoryPath(""))
	if !terminal {
		args = append(args, "--detach")
	}
	return append(args, b.ID)
}

// ExecArgs returns the command line that starts the process of b in the container of another bundle. With a terminal
// the runtime stays, to connect that terminal to one inside the container. Otherwise it exits after the start.
func (b *Bundle) ExecArgs(runtime string, container *Bundle, process *Process) []string {
	args := append(b.runtimeArgs(container.chooseRuntime(runtime), container), "exec", "--process", b.memoryPath(processFile), "--cgroup", b.ID)
	if process.ExtraFiles > 0 {
		args = append(args, "--preserve-fds", strconv.Itoa(process.ExtraFiles))
	}
	if process.Terminal == nil {
		args = append(args, "--detach")
	}
	return append(args, container.ID)
}

// chooseRuntime returns the runtime that can enter the running container of b. That is the node's preferred runtime,
// unless crun was installed after runc had started the container: neither can read the other's state.
func (b *Bundle) chooseRuntime(preferred string) string {
	if filepath.Base(preferred) != "crun" {
		return preferred
	}
	if _, err := os.Stat(filepath.Join(b.memoryPath(stateFolder), b.ID, runcStateFile)); err != nil {
		return preferred
	}
	runc, _ := findRunc() // if runc has been removed, crun reports that it does not know the container
	return cmp.Or(runc, preferred)
}

// Failure returns the last error that the runtime has logged, or "".
func (b *Bundle) Failure() (reason string) {
	text, _ := os.ReadFile(b.memoryPath(logFile))
	for line := range bytes.Lines(text) {
		var entry struct{ Level, Msg string }
		if json.Unmarshal(line, &entry) == nil && entry.Level == "error" {
			reason = entry.Msg
		}
	}
	for _, preamble := range []string{"runc run failed: ", "exec failed: ", "unable to start container process: ", "error during container init: ", "exec: "} {
		reason = strings.TrimPrefix(reason, preamble)
	}
	return reason
}

func (b *Bundle) memoryPath(name string) string { return filepath.Join(b.place.Memory, b.ID, name) }

// NotifySocket returns where the caller must create the socket that the container has at NotifyPath.
func (b *Bundle) NotifySocket() string { return b.memoryPath(notifyFile) }
