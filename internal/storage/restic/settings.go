package restic

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/syntax/repoaddress"
)

// This file turns the address and the variables of a repository into a command line and an environment.

// These variables are read by selfware, since restic has none for their purposes.
const (
	flagsVariable       = repoaddress.FlagsVariable
	backupFlagsVariable = repoaddress.BackupFlagsVariable
	sshKeyVariable      = "SSH_KEY"
	knownHostsVariable  = "SSH_KNOWN_HOSTS"
)

// ignoredVariables never reach restic. RESTIC_HOST hides the snapshots of other hosts from lists, and with
// RESTIC_IGNORE_INODE a backup can miss a changed file.
var ignoredVariables = regexp.MustCompile(`^RESTIC_(HOST|IGNORE_INODE)=`)

// variables returns NAME=value for each variable of the repository.
func (c Client) variables() []string {
	all := slices.Clone(c.Env)
	for _, variable := range c.SecretEnv {
		all = append(all, string(variable))
	}
	return slices.DeleteFunc(all, ignoredVariables.MatchString)
}

// valueOf returns the value of a variable without the white space around it, or "".
func (c Client) valueOf(name string) string {
	for _, variable := range c.variables() {
		if value, found := strings.CutPrefix(variable, name+"="); found {
			return strings.TrimSpace(value)
		}
	}
	return ""
}

// environment returns the variables of restic. Later ones override earlier ones. The address is not an argument, because
// every user of the machine could read a password in it.
func (c Client) environment() []string {
	env := []string{"PATH=" + os.Getenv("PATH"), "RESTIC_CACHE_DIR=" + c.CacheDir}
	if home, err := os.UserHomeDir(); err == nil { // for the keys of sftp
		env = append(env, "HOME="+home)
	}
	return append(append(env, c.variables()...), "RESTIC_REPOSITORY="+c.addressWithLogin(), "TZ=UTC")
}

// addressWithLogin puts the user and the password of a REST server into the address. restic reads their variables only
// from version 0.16.1 on.
func (c Client) addressWithLogin() string {
	rest, isREST := strings.CutPrefix(c.Address, "rest:")
	u, err := url.Parse(rest)
	password := c.valueOf("RESTIC_REST_PASSWORD")
	if !isREST || err != nil || password == "" {
		return c.Address
	}
	if _, hasPassword := u.User.Password(); hasPassword {
		return c.Address
	}
	u.User = url.UserPassword(cmp.Or(u.User.Username(), c.valueOf("RESTIC_REST_USERNAME")), password)
	return "rest:" + u.String()
}

// flagsIn returns the flags in a variable.
func (c Client) flagsIn(variable string) ([]string, error) {
	return repoaddress.ParseFlags(variable, c.valueOf(variable))
}

// sshFiles are the variables whose values ssh reads from files, with the options that name such a file.
var sshFiles = []struct{ variable, options string }{
	{sshKeyVariable, "-o IdentitiesOnly=yes -o IdentityFile="},
	{knownHostsVariable, "-o StrictHostKeyChecking=yes -o UpdateHostKeys=no -o UserKnownHostsFile="},
}

// newCommand returns the command that runs restic. The caller must close its ExtraFiles.
//
// The files for ssh are only in memory. ssh closes the descriptors that it inherits, so it opens those of restic through
// /proc. A shell inserts its pid into these paths, and then becomes restic.
func (c Client) newCommand(call call) (*exec.Cmd, error) {
	flags, err := c.flagsIn(flagsVariable)
	if err != nil {
		return nil, err
	}
	args := slices.Concat(call.args[:1], flags, call.args[1:])
	runsOwnSSH := call.logsSSH || c.valueOf(sshKeyVariable)+c.valueOf(knownHostsVariable) != ""
	if !strings.HasPrefix(c.Address, "sftp:") || !runsOwnSSH {
		return exec.Command("restic", args...), nil
	}
	destination, err := sshDestination(c.Address)
	if err != nil {
		return nil, err
	}
	ssh, files, err := c.prepareSSH(call.logsSSH)
	if err != nil {
		return nil, err
	}
	script := `exec restic "$@" "--option=sftp.command=` + ssh + ` -s $0 sftp"`
	cmd := exec.Command("/bin/sh", append([]string{"-c", script, destination}, args...)...)
	cmd.ExtraFiles = files
	return cmd, nil
}

// prepareSSH returns ssh with its options, as a part of a shell script, and the files that the shell must inherit.
func (c Client) prepareSSH(logsSSH bool) (ssh string, files []*os.File, err error) {
	ssh = "ssh -o BatchMode=yes"
	if logsSSH {
		ssh += " -E /proc/$$/fd/2"
	}
	for _, s := range sshFiles {
		if c.valueOf(s.variable) == "" {
			continue
		}
		f, err := newMemoryFile(strings.ReplaceAll(c.valueOf(s.variable), "\r", "") + "\n")
		if err != nil {
			closeFiles(files)
			return "", nil, fmt.Errorf("cannot pass %s to ssh: %w", s.variable, err)
		}
		files = append(files, f)
		ssh += fmt.Sprintf(" %s/proc/$$/fd/%d", s.options, unix.Stderr+len(files))
	}
	return ssh, files, nil
}

// sshDestination returns the arguments of ssh for sftp:user@host:path or sftp://user@host:port/path.
func sshDestination(address string) (string, error) {
	if !strings.HasPrefix(address, "sftp://") {
		return "-- '" + strings.Split(address, ":")[1] + "'", nil
	}
	u, err := url.Parse(address)
	if err != nil {
		return "", errors.New("backup.to is not a valid address, such as sftp://user@host:2222//srv/restic")
	}
	destination := "-- '" + strings.TrimPrefix(u.User.Username()+"@", "@") + u.Hostname() + "'"
	if u.Port() != "" {
		destination = "-p " + u.Port() + " " + destination
	}
	return destination, nil
}

func newMemoryFile(content string) (*os.File, error) {
	fd, err := unix.MemfdCreate("ssh", unix.MFD_CLOEXEC)
	if err != nil {
		return nil, err
	}
	f := os.NewFile(uintptr(fd), "ssh")
	_, err = f.WriteString(content)
	if err := cmp.Or(err, f.Chmod(0o600)); err != nil {
		f.Close()
		return nil, err
	}
	return f, nil
}

func closeFiles(files []*os.File) {
	for _, f := range files {
		f.Close()
	}
}
