package runner

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/selfware/selfware/keeper/leftover"
	"github.com/selfware/selfware/keeper/wire"
)

// This file gives children their secrets: as files in memory (package keeper/leftover) that only the user
// of the child can read, or as variables. Each process has a folder of its own, which is removed when the
// process has ended:
//
//	files/   CREDENTIALS_DIRECTORY of the child
//	env      the variables, for the exec checks of the next runner; only for the node's own user
//	untold   there is a new file, and the child has not got its signal yet
//
// Notes, logs, events and errors have no value of a secret.

// Secrets are what a child gets and nobody else may see. JSON leaves them out.
type Secrets struct {
	Files map[string][]byte // by name
	Env   []string          // KEY=VALUE
}

const (
	credentialsKey = "CREDENTIALS_DIRECTORY" // as from systemd
	secretFiles    = "files"
	secretEnv      = "env"
	untold         = "untold"
)

func (s *Secrets) isZero() bool { return len(s.Files)+len(s.Env) == 0 }

// checkSecrets refuses variables that cannot be passed on, and names nothing but them.
func checkSecrets(s *Secrets) error {
	for _, entry := range s.Env {
		if key, _, _ := strings.Cut(entry, "="); strings.ContainsRune(entry, 0) {
			return fmt.Errorf("the secret for the variable %s has a zero byte; give it as a file, with secrets", key)
		}
	}
	return nil
}

// secretsOf returns the folder of a process.
func (r *Runner) secretsOf(key string) (string, error) {
	dir, err := leftover.SecretsDir(r.keeper.marker)
	sum := sha256.Sum256([]byte(key))
	return filepath.Join(dir, hex.EncodeToString(sum[:8])), err
}

// giveSecrets is the start step that writes the secrets of p, unless openHooks has written them.
func (r *Runner) giveSecrets(p *proc) error { return r.giveSecretsTo(p, p.start.launch) }

// giveSecretsTo writes the secrets of p for the user of l, and adds their folder to the environment.
func (r *Runner) giveSecretsTo(p *proc, l *launch) error {
	s := p.start.spec
	if s.Secrets.isZero() || p.isProbeOrHook() || p.secrets.hasFolder {
		return nil
	}
	r.mu.Lock()
	p.secrets.hasFolder = true
	r.mu.Unlock()
	dir, err := r.secretsOf(p.key)
	if err == nil {
		err = writeSecrets(dir, &s.Secrets, l.cred)
	}
	if err != nil {
		return lack{fmt.Errorf("cannot start %q: cannot give it its secrets: %w", s.Argv[0], err)}
	}
	if len(s.Secrets.Files) > 0 {
		where := []string{credentialsKey + "=" + filepath.Join(dir, secretFiles)}
		l.env, s.Env = mergeEnv(l.env, where), mergeEnv(s.Env, where)
	}
	return nil
}

// writeSecrets makes the folder of a process. cred is the user of the child; nil: the node's own.
func writeSecrets(dir string, s *Secrets, cred *syscall.Credential) error {
	uid, gid := os.Geteuid(), os.Getegid()
	if cred != nil {
		uid, gid = int(cred.Uid), int(cred.Gid)
	}
	files := filepath.Join(dir, secretFiles)
	err := os.RemoveAll(dir) // of the last process with this key
	for _, made := range []string{dir, files} {
		if err == nil {
			err = os.Mkdir(made, 0o700)
		}
	}
	// The child can list its files, but neither replace nor add any.
	err = errors.Join(err, os.Chown(files, -1, gid), os.Chmod(files, 0o750), os.Chmod(dir, 0o711))
	if err == nil && len(s.Env) > 0 {
		err = os.WriteFile(filepath.Join(dir, secretEnv), []byte(strings.Join(s.Env, "\x00")), 0o600)
	}
	for _, name := range slices.Sorted(maps.Keys(s.Files)) {
		if err == nil {
			err = putSecret(dir, name, s.Files[name], uid, gid)
		}
	}
	return err
}

// putSecret writes or replaces a file of the child, in one step.
func putSecret(dir, name string, value []byte, uid, gid int) error {
	next := filepath.Join(dir, "next")
	os.Remove(next) // one that an earlier runner has left may belong to the child's user already
	if err := os.WriteFile(next, value, 0o600); err != nil {
		return err
	}
	if err := errors.Join(os.Chown(next, uid, gid), os.Chmod(next, 0o400)); err != nil {
		return err
	}
	return os.Rename(next, filepath.Join(dir, secretFiles, name))
}

// takeSecrets removes the secrets of p, which has ended. Under mu.
func (r *Runner) takeSecrets(p *proc) {
	if !p.secrets.hasFolder {
		return
	}
	dir, err := r.secretsOf(p.key)
	if err == nil {
		err = os.RemoveAll(dir)
	}
	if err != nil {
		r.log.Error("cannot remove the secrets of a child that has ended", "key", p.key, "err", err)
	}
}

// recallSecrets returns the secret variables of p, which an earlier runner started, for its exec checks.
func (r *Runner) recallSecrets(p *proc) (env []string) {
	dir, err := r.secretsOf(p.key)
	var text []byte
	if err == nil {
		text, err = os.ReadFile(filepath.Join(dir, secretEnv))
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		r.log.Warn("cannot read the secrets of a child for its checks", "key", p.key, "err", err)
	}
	if len(text) == 0 {
		return nil
	}
	return strings.Split(string(text), "\x00")
}

// renewal is what Renew has asked for.
type renewal struct {
	files  map[string][]byte
	signal syscall.Signal
}

// Renew gives the process of key new values in its secret files, and then sends it a signal, once it is
// started. Values that it has already are no reason for a signal. Nothing happens if key is unknown.
func (r *Runner) Renew(key string, files map[string][]byte, signal string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	sig, err := parseSignal(signal)
	if p := r.byKey[key]; p != nil && err == nil {
		p.secrets.renewal = &renewal{files, sig}
		r.renew(p)
	}
}

// renew does what Renew has asked for, as far as p has got. Under mu.
func (r *Runner) renew(p *proc) {
	if p.secrets.renewal == nil || p.pid == 0 || p.hasEnded() {
		return
	}
	if err := r.tryRenew(p); err != nil {
		r.log.Error("a child does not get the new values of its secrets", "key", p.key, "err", err)
	}
}

func (r *Runner) tryRenew(p *proc) error {
	dir, err := r.secretsOf(p.key)
	if err == nil {
		err = replaceSecrets(dir, p.secrets.renewal.files)
	}
	if err != nil {
		return err
	}
	if _, err := os.Lstat(filepath.Join(dir, untold)); err != nil || !p.hasReached(phaseStarted) || p.stop.requested {
		return nil
	}
	if err := leftover.Signal(p.pid, p.startTime, p.secrets.renewal.signal); err != nil {
		return fmt.Errorf("cannot signal it: %w", err)
	}
	r.log.Info("told a child that it has new secrets", "key", p.key, "pid", p.pid, "signal", wire.SignalName(p.secrets.renewal.signal))
	return os.Remove(filepath.Join(dir, untold))
}

// replaceSecrets replaces the files whose values differ. They keep their owners.
func replaceSecrets(dir string, files map[string][]byte) error {
	for _, name := range slices.Sorted(maps.Keys(files)) {
		path := filepath.Join(dir, secretFiles, name)
		info, err := os.Stat(path)
		if err != nil {
			return err
		}
		// The child's user owns the file, and may have made it huge or taken a lease on it.
		was, _, err := readBeginning(nil, path, int64(len(files[name]))+1)
		if err == nil && was == string(files[name]) {
			continue
		}
		if err := os.WriteFile(filepath.Join(dir, untold), nil, 0o600); err != nil { // first: this process may end at any time
			return err
		}
		owner := info.Sys().(*syscall.Stat_t)
		if err := putSecret(dir, name, files[name], int(owner.Uid), int(owner.Gid)); err != nil {
			return err
		}
	}
	return nil
}
