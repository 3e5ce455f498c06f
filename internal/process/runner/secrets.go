package runner

import (
	"cmp"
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

	"github.com/selfware/selfware/internal/process/keeper/leftover"
	"github.com/selfware/selfware/internal/process/keeper/wire"
	"github.com/selfware/selfware/internal/process/oci"
	"github.com/selfware/selfware/internal/process/redact"
	"github.com/selfware/selfware/internal/wire/layout"
)

// This file gives children their secrets, either as variables or as in-memory files (package keeper/leftover)
// that only the child's user can read. Each process has a folder of its own, which is removed when the process
// has ended:
//
//	files/   the CREDENTIALS_DIRECTORY of the child
//	env      the variables, for the exec checks of the next runner; only the node's user can read it
//	untold   exists while there is a new file for which the child has not got its signal yet
//
// Notes, logs, events and errors never contain the value of a secret.

// Secrets are values that only the child may see. They are left out of the JSON of a Spec.
type Secrets struct {
	Files map[string][]byte // by name
	Env   []string          // KEY=VALUE
}

const (
	credentialsKey    = "CREDENTIALS_DIRECTORY" // the name that systemd uses
	secretFiles       = "files"
	secretEnv         = "env"
	signalPendingFile = "untold"
)

func (s *Secrets) isZero() bool { return len(s.Files)+len(s.Env) == 0 }

// checkSecrets refuses variables that cannot be passed to a process. Its error names the variable, never
// the value.
func checkSecrets(s *Secrets) error {
	for _, entry := range s.Env {
		if key, _, _ := strings.Cut(entry, "="); strings.ContainsRune(entry, 0) {
			return fmt.Errorf("the secret for the variable %s has a zero byte; give it as a file, with secrets", key)
		}
	}
	return nil
}

// hideSecrets removes the values of the secret variables of p from a text. Call it before the text is shortened.
func (p *proc) hideSecrets(text string) string { return redact.ValuesAndParts(text, p.secrets.env) }

// nameInFile returns a word of a Spec's command as the tree file has it, with $(NAME) for each placeholder of a secret.
func nameInFile(word string) string {
	parts := strings.Split(word, "\x00")
	for i := 1; i < len(parts)-1; i += 2 {
		parts[i] = "$(" + parts[i] + ")"
	}
	return strings.Join(parts, "")
}

// MemoryDir returns the folder in memory that lasts as long as the keeper. All accounts may enter it, but not list it.
func (r *Runner) MemoryDir() (string, error) { return leftover.SecretsDir(r.keeper.marker) }

// secretsFolder returns the folder for the secrets of the process with this key.
func (r *Runner) secretsFolder(key string) (string, error) {
	dir, err := r.MemoryDir()
	return filepath.Join(dir, hashKey(key)), err
}

// hashKey turns the key of a process into the name of a file.
func hashKey(key string) string {
	sum := sha256.Sum256([]byte(key))
	return hex.EncodeToString(sum[:8])
}

// giveSecrets is the start step that writes the secrets of p, unless initHookState has written them.
func (r *Runner) giveSecrets(p *proc) error { return r.giveSecretsTo(p, p.start.launch) }

// giveSecretsTo writes the secrets of p for the user of l, and adds their folder to the environment.
func (r *Runner) giveSecretsTo(p *proc, l *launch) error {
	s := p.start.spec
	if s.Secrets.isZero() || p.isProbeOrHook() && !p.hasNewContainer() || p.secrets.hasFolder {
		return nil
	}
	r.mu.Lock()
	p.secrets.hasFolder = true
	r.mu.Unlock()
	dir, err := r.secretsFolder(p.key)
	if err == nil {
		err = writeSecrets(dir, &s.Secrets, l.cred)
	}
	if err == nil && s.Container != nil {
		err = shareSecretsInContainer(dir, s, l.container)
	}
	if err != nil {
		return unfitError{fmt.Errorf("cannot start %q: cannot give it its secrets: %w", s.commandName(), err)}
	}
	if len(s.Secrets.Files) > 0 {
		where := []string{s.credentialsVariable(dir)}
		l.env = mergeEnv(l.env, where)
		s.Env = mergeEnv(s.Env, where)
	}
	return nil
}

// credentialsVariable returns the variable that tells a process where the secret files in dir are.
func (s *Spec) credentialsVariable(dir string) string {
	if s.Container != nil {
		return credentialsKey + "=" + oci.SecretsPath
	}
	return credentialsKey + "=" + filepath.Join(dir, secretFiles)
}

// shareSecretsInContainer lets all users of a container read its secret files, because many images start as root and
// then change their user. A file in Container.SecretAccess gets its own owner and mode instead. The folder is closed to
// the users of the machine.
func shareSecretsInContainer(dir string, s *Spec, c *containerLaunch) error {
	if err := errors.Join(os.Chown(dir, -1, layout.FirstID), os.Chmod(dir, 0o710)); err != nil {
		return err
	}
	errs := []error{os.Chmod(filepath.Join(dir, secretFiles), 0o755)}
	for name := range s.Secrets.Files {
		path := filepath.Join(dir, secretFiles, name)
		if owner, isSet := c.secretOwners[name]; isSet {
			errs = append(errs, os.Chown(path, layout.FirstID+int(owner.UID), layout.FirstID+int(owner.GID)))
		}
		errs = append(errs, os.Chmod(path, fs.FileMode(cmp.Or(s.Container.SecretAccess[name].Mode, 0o444))))
	}
	return errors.Join(errs...)
}

// writeSecrets creates and fills the folder of a process. cred is the user of the child; nil = the
// node's own.
func writeSecrets(dir string, s *Secrets, cred *syscall.Credential) error {
	uid, gid := os.Geteuid(), os.Getegid()
	if cred != nil {
		uid, gid = int(cred.Uid), int(cred.Gid)
	}
	files := filepath.Join(dir, secretFiles)
	err := os.RemoveAll(dir) // left by the previous process with this key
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
			err = writeSecretFile(dir, name, s.Files[name], uid, gid, 0o400)
		}
	}
	return err
}

// writeSecretFile writes or replaces a file of the child atomically.
func writeSecretFile(dir, name string, value []byte, uid, gid int, mode fs.FileMode) error {
	next := filepath.Join(dir, "next")
	os.Remove(next) // a file left by an earlier runner may already belong to the child's user
	if err := os.WriteFile(next, value, 0o600); err != nil {
		return err
	}
	if err := errors.Join(os.Chown(next, uid, gid), os.Chmod(next, mode)); err != nil {
		return err
	}
	return os.Rename(next, filepath.Join(dir, secretFiles, name))
}

// removeSecrets removes the secrets of p, which has ended. Under mu.
func (r *Runner) removeSecrets(p *proc) {
	if !p.secrets.hasFolder {
		return
	}
	dir, err := r.secretsFolder(p.key)
	if err == nil {
		err = os.RemoveAll(dir)
	}
	if err != nil {
		r.log.Error("cannot remove the secrets of a child that has ended", "key", p.key, "err", err)
	}
}

// loadSecretEnv returns the secret variables of an adopted p, for its exec checks and hooks.
func (r *Runner) loadSecretEnv(p *proc) (env []string) {
	dir, err := r.secretsFolder(p.key)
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

// renewal holds the arguments of a call of Renew.
type renewal struct {
	files  map[string][]byte
	signal syscall.Signal
}

// Renew writes new values into the secret files of the process of key, and sends it a signal as soon as
// its start is complete. No signal is sent if no value has changed. Nothing happens if key is unknown.
func (r *Runner) Renew(key string, files map[string][]byte, signal string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	sig, err := parseSignal(signal)
	if p := r.byKey[key]; p != nil && err == nil {
		p.secrets.renewal = &renewal{files, sig}
		r.renewSecrets(p)
	}
}

// renewSecrets carries out the last call of Renew, as far as the phase of p allows. Under mu.
func (r *Runner) renewSecrets(p *proc) {
	if p.secrets.renewal == nil || p.pid == 0 || p.hasEnded() {
		return
	}
	if err := r.replaceSecretsAndSignal(p); err != nil {
		r.log.Error("a child does not get the new values of its secrets", "key", p.key, "err", err)
	}
}

func (r *Runner) replaceSecretsAndSignal(p *proc) error {
	dir, err := r.secretsFolder(p.key)
	if err == nil {
		err = replaceSecrets(dir, p.secrets.renewal.files)
	}
	if err != nil {
		return err
	}
	if _, err := os.Lstat(filepath.Join(dir, signalPendingFile)); err != nil || !p.hasReached(phaseStarted) || p.stop.requested {
		return nil
	}
	if err := leftover.Signal(p.pid, p.startTime, p.secrets.renewal.signal); err != nil {
		return fmt.Errorf("cannot signal it: %w", err)
	}
	r.log.Info("notified a child of its new secrets", "key", p.key, "pid", p.pid, "signal", wire.SignalName(p.secrets.renewal.signal))
	return os.Remove(filepath.Join(dir, signalPendingFile))
}

// replaceSecrets replaces the files whose values differ. They keep their owners, and who else may read them.
func replaceSecrets(dir string, files map[string][]byte) error {
	for _, name := range slices.Sorted(maps.Keys(files)) {
		path := filepath.Join(dir, secretFiles, name)
		info, err := os.Stat(path)
		if err != nil {
			return err
		}
		// The child's user owns the file, and may have made it huge or taken a lease on it.
		was, _, err := readFilePrefix(nil, path, int64(len(files[name]))+1)
		if err == nil && was == string(files[name]) {
			continue
		}
		if err := os.WriteFile(filepath.Join(dir, signalPendingFile), nil, 0o600); err != nil { // before the change, since this process may exit at any time
			return err
		}
		owner := info.Sys().(*syscall.Stat_t)
		mode := 0o400 | info.Mode()&0o044
		if layout.IsContainerID(owner.Uid) { // the folder is read-only in a container, so the mode is still that of the tree file
			mode = info.Mode().Perm()
		}
		if err := writeSecretFile(dir, name, files[name], int(owner.Uid), int(owner.Gid), mode); err != nil {
			return err
		}
	}
	return nil
}
