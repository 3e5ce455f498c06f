package runner

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/syntax/expand"
)

// launch is a Spec that is ready for fork and exec. Everything that can be checked has been checked,
// because a failed exec returns only an error number.
type launch struct {
	path string // of the program, absolute
	argv []string
	env  []string
	dir  string // absolute, or "" for the node's own
	cred *syscall.Credential

	needsHelper     bool                // see usersCanDelayExec and folderToProtect
	childCred       *syscall.Credential // for a privileged hook: the user of its child
	skippedEnvFiles []string            // for a privileged hook: the env files that the child's user can change

	// container is set for a program from an image. createBundle then replaces path, argv, env and dir by those of the
	// container runtime. cred stays the user of the program.
	container *containerLaunch
}

// unfitError is a reason why this node cannot start a program that another node may be able to start.
type unfitError struct{ error }

func isUnfitError(err error) bool { return errors.As(err, new(unfitError)) }

// prepareLaunch looks up the program, folder, environment and user of s.
func (r *Runner) prepareLaunch(s *Spec) (*launch, error) {
	if err := s.validate(); err != nil {
		return nil, err
	}
	err := checkEnv(s.Env)
	if err == nil {
		err = checkSecrets(&s.Secrets)
	}
	if err == nil && s.Container != nil {
		return r.prepareContainerLaunch(s)
	}
	var argv []string
	if err == nil {
		argv, err = expand.FillSecrets(argvForSpec(s), s.Secrets.Env)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot start %q: %v", s.commandName(), err)
	}
	l := &launch{argv: argv, childCred: s.privilegedFor.lookUpCredential()}
	err = l.setDir(s.Dir)
	if err == nil {
		err = l.setUser(s.User, s.Group, r.baseEnv)
	}
	if err == nil {
		err = l.checkFolders(s)
	}
	if err == nil {
		err = l.buildEnv(s, r.keeper.marker)
	}
	if err == nil && !s.Secrets.isZero() {
		_, err = r.secretsFolder(s.Key)
	}
	if err == nil {
		l.path, err = lookPath(s.Argv[0], getEnv(l.env, "PATH"), l.dir)
	}
	if err == nil {
		err = l.checkPrivilegedProgram()
	}
	if err != nil {
		return nil, unfitError{fmt.Errorf("cannot start %q: %v", s.Argv[0], err)}
	}
	l.needsHelper = helperAvailable.Load() && l.usersCanDelayExec() || l.folderToProtect(s) != ""
	return l, nil
}

func checkEnv(env []string) error {
	for _, entry := range env {
		if key, _, ok := strings.Cut(entry, "="); !ok || key == "" || strings.ContainsRune(entry, 0) {
			return fmt.Errorf("environment entry %q is not KEY=VALUE", textutil.Shorten(entry, 60))
		}
	}
	return nil
}

func (l *launch) setDir(dir string) error {
	if dir == "" {
		return nil
	}
	abs, err := filepath.Abs(dir)
	if err != nil {
		return fmt.Errorf("cannot use working dir %q: %v", dir, err)
	}
	info, err := os.Stat(abs)
	switch {
	case errors.Is(err, fs.ErrNotExist) && !filepath.IsAbs(dir):
		return fmt.Errorf("working dir %s does not exist; to upload a folder with the tree file, name it in `files` instead of `dir`", abs)
	case errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("working dir %s does not exist", abs)
	case err != nil:
		return fmt.Errorf("cannot use working dir: %v", err)
	case !info.IsDir():
		return fmt.Errorf("working dir %s is not a directory", abs)
	}
	l.dir = abs
	return nil
}

// launchWithUser returns a launch that has only the user of s, and its image if it has one.
func launchWithUser(s *Spec) (*launch, error) {
	if s.Container != nil {
		return openImageOf(s)
	}
	l := new(launch)
	return l, l.setUser(s.User, s.Group, nil)
}

// setUser sets the credential and the base environment. A child of another user gets the HOME and
// USER of that user.
func (l *launch) setUser(name, group string, base []string) error {
	l.env = base
	if name == "" && group == "" {
		return nil
	}
	cred := &syscall.Credential{Uid: uint32(os.Getuid()), Gid: uint32(os.Getgid())}
	if name != "" {
		u, err := findUser(name)
		if err != nil {
			return err
		}
		if err := fillCredential(cred, u); err != nil {
			return err
		}
		l.env = mergeEnv(base, []string{"HOME=" + u.HomeDir, "USER=" + u.Username})
	}
	if group != "" {
		gid, err := findGroup(group)
		if err != nil {
			return err
		}
		cred.Gid = gid
	}
	if os.Getuid() != 0 {
		if int(cred.Uid) != os.Getuid() || int(cred.Gid) != os.Getgid() {
			return fmt.Errorf("only root can start it as user %q, group %q", name, group)
		}
		return nil // it is the user of this process
	}
	l.cred = cred
	return nil
}

func findUser(name string) (*user.User, error) {
	if u, err := user.Lookup(name); err == nil {
		return u, nil
	}
	if _, err := strconv.ParseUint(name, 10, 32); err != nil {
		return nil, fmt.Errorf("user %q does not exist on this node", name)
	}
	if u, err := user.LookupId(name); err == nil {
		return u, nil
	}
	return &user.User{Uid: name, Gid: name, Username: name, HomeDir: "/"}, nil // a numeric user needs no account
}

func fillCredential(cred *syscall.Credential, u *user.User) error {
	uid, err1 := strconv.ParseUint(u.Uid, 10, 32)
	gid, err2 := strconv.ParseUint(u.Gid, 10, 32)
	if err := errors.Join(err1, err2); err != nil {
		return fmt.Errorf("user %q has no usable ids: %v", u.Username, err)
	}
	cred.Uid, cred.Gid = uint32(uid), uint32(gid)
	ids, _ := u.GroupIds() // a numeric user without an account has no groups
	for _, id := range ids {
		// The primary group is left out: it is Gid, unless Spec.Group replaces it.
		if n, err := strconv.ParseUint(id, 10, 32); err == nil && n != gid {
			cred.Groups = append(cred.Groups, uint32(n))
		}
	}
	return nil
}

func findGroup(name string) (uint32, error) {
	id := name
	if g, err := user.LookupGroup(name); err == nil {
		id = g.Gid
	}
	gid, err := strconv.ParseUint(id, 10, 32)
	if err != nil {
		return 0, fmt.Errorf("group %q does not exist on this node", name)
	}
	return uint32(gid), nil
}

// lookPath finds the program of a child. A name with a slash is relative to dir. Any other name is
// looked up in path, the PATH of the child.
func lookPath(name, path, dir string) (string, error) {
	if strings.Contains(name, "/") {
		return resolveExecutable(name, dir)
	}
	var found error // why the first program of that name cannot be run
	for _, folder := range filepath.SplitList(path) {
		full, err := resolveExecutable(filepath.Join(folder, name), dir)
		if err == nil {
			return full, nil
		}
		if !errors.Is(err, fs.ErrNotExist) && found == nil {
			found = err
		}
	}
	if found != nil {
		return "", found
	}
	return "", fmt.Errorf("not found in PATH %s", path)
}

func resolveExecutable(name, dir string) (string, error) {
	full, err := filepath.Abs(resolveInDir(dir, name))
	if err != nil {
		return "", err
	}
	info, err := os.Stat(full)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return "", missingFileError(full)
	case err != nil:
		return "", err
	case info.IsDir():
		return "", fmt.Errorf("%s is a directory", full)
	case info.Mode()&0o111 == 0:
		return "", fmt.Errorf("%s is not executable (mode %s): set its execute bit with chmod +x", full, info.Mode().Perm())
	}
	return full, nil
}

// missingFileError is fs.ErrNotExist with a clearer text than that of fs.PathError.
type missingFileError string

func (m missingFileError) Error() string   { return "there is no file " + string(m) }
func (m missingFileError) Is(e error) bool { return e == fs.ErrNotExist }
