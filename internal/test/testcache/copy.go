package main

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"
)

// notCopied are the names at the top of a checkout that are no part of the module. See .gitignore.
var notCopied = []string{".git", "bin", "dist", "data", ".selfware"}

// runInCopy replaces the folder target by a copy of the module in source, and runs cmd there.
func runInCopy(cmd *exec.Cmd, source, target string) error {
	if err := os.MkdirAll(filepath.Dir(target), 0o755); err != nil {
		return err
	}
	lock, err := os.Create(target + ".lock")
	if err != nil {
		return err
	}
	defer lock.Close()
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX); err != nil {
		return fmt.Errorf("cannot lock %s: %w", lock.Name(), err)
	}
	if err := copyModule(source, target); err != nil {
		return fmt.Errorf("cannot copy the module to %s: %w", target, err)
	}
	cmd.Dir = target
	cmd.Env = cmd.Environ()
	if slices.ContainsFunc(cmd.Env, choosesSeedOrSize) {
		cmd.Env = append(cmd.Env, "GOFLAGS=-count=1 "+os.Getenv("GOFLAGS"))
	}
	return cmd.Run()
}

func choosesSeedOrSize(variable string) bool {
	return strings.HasPrefix(variable, "SELFWARE_") || strings.HasPrefix(variable, "RAPID_")
}

func copyModule(source, target string) error {
	if err := os.RemoveAll(target); err != nil {
		return err
	}
	if err := os.CopyFS(target, moduleFiles{os.DirFS(source)}); err != nil {
		return err
	}
	return filepath.WalkDir(target, func(path string, entry fs.DirEntry, err error) error {
		var content []byte
		if err == nil && !entry.IsDir() {
			content, err = os.ReadFile(path)
		}
		if err != nil {
			return err
		}
		return os.Chtimes(path, time.Time{}, timeOfContent(content))
	})
}

// timeOfContent returns a time between 1970 and 2006. Go caches no test that reads a file from the last two seconds, or from
// the future.
func timeOfContent(content []byte) time.Time {
	sum := sha256.Sum256(content)
	return time.Unix(0, int64(binary.BigEndian.Uint64(sum[:])>>4))
}

// moduleFiles is a checkout whose top folder does not list the names in notCopied.
type moduleFiles struct{ fs.FS }

// ReadDir implements fs.ReadDirFS.
func (m moduleFiles) ReadDir(name string) ([]fs.DirEntry, error) {
	entries, err := fs.ReadDir(m.FS, name)
	return slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return name == "." && slices.Contains(notCopied, e.Name()) }), err
}
