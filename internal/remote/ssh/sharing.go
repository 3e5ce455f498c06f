package ssh

import (
	"context"
	"crypto/sha256"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

// maxSocketPrefix leaves room in the 104 bytes of a socket's path for the 57 characters that ssh adds.
const maxSocketPrefix = 46

// socketPrefix returns how the path of the socket of the shared connection begins, or "" if there is no private folder
// for it. ssh's own hash, which follows, does not distinguish aliases that differ only in their key or jump host.
func (h Host) socketPrefix() string {
	sum := sha256.Sum256([]byte(h.String()))
	for _, dir := range []string{filepath.Join(os.Getenv("XDG_RUNTIME_DIR"), "selfware-ssh"), fmt.Sprintf("/tmp/selfware-ssh-%d", os.Getuid())} {
		prefix := fmt.Sprintf("%s/%x", dir, sum[:4])
		isUsable := filepath.IsAbs(dir) && len(prefix) <= maxSocketPrefix && isPlainName(strings.ReplaceAll(dir, "/", "."))
		if isUsable && makePrivateFolder(dir) {
			return prefix
		}
	}
	return ""
}

// makePrivateFolder creates a folder if it is missing, and reports whether only this user has access to it.
func makePrivateFolder(dir string) bool {
	_ = os.Mkdir(dir, 0o700) // Lstat shows the outcome
	info, err := os.Lstat(dir)
	if err != nil || !info.IsDir() || info.Mode().Perm() != 0o700 {
		return false
	}
	stat, ok := info.Sys().(*syscall.Stat_t)
	return ok && int(stat.Uid) == os.Getuid()
}

func (h Host) sharingOptions() []string {
	prefix := h.socketPrefix()
	if prefix == "" {
		return []string{"ControlPath=none"}
	}
	return []string{"ControlMaster=auto", "ControlPersist=60", "ControlPath=" + prefix + "%C"}
}

func (h Host) hasSharedConnection() bool {
	prefix := h.socketPrefix()
	if prefix == "" {
		return false
	}
	sockets, _ := filepath.Glob(prefix + "*")
	for _, path := range sockets {
		if conn, err := net.DialTimeout("unix", path, time.Second); err == nil {
			conn.Close()
			return true
		}
	}
	return false
}

// Disconnect makes the next command open a new connection, as it must after a reboot. Running commands continue.
func (h Host) Disconnect(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	_ = h.newProcess(ctx, []string{"-O", "stop"}).Run() // it fails if there is no shared connection
}
