package runner

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"syscall"

	"github.com/selfware/selfware/internal/process/oci"
	"github.com/selfware/selfware/internal/syntax/envfile"
	"github.com/selfware/selfware/internal/syntax/expand"
	"github.com/selfware/selfware/internal/wire/claim"
	"github.com/selfware/selfware/internal/wire/layout"
)

// This file reads what a start needs from an image. It is the counterpart of prepare.go for containers.

// containerLaunch is the part of a launch that only a container has.
type containerLaunch struct {
	image   *oci.Image
	user    oci.User
	runtime string // the path of runc or crun
	// secretOwners has the owner of each file in Container.SecretAccess.
	secretOwners map[string]oci.User
	// reaperFiles is set if the program starts below a reaper. All launches share these files.
	reaperFiles []*os.File
}

// findContainerTools returns the path of the container runtime, or an error that says what this node lacks to run images.
func (r *Runner) findContainerTools() (runtime string, err error) {
	runtime, err = oci.FindRuntime()
	switch {
	case err != nil:
	case r.cfg.Store == nil || !helperAvailable.Load():
		err = errors.New("it is not a complete node")
	case r.keeper.cgroups == "" || !canForkIntoCgroup():
		err = errors.New("it cannot create cgroups, which needs Linux 5.14 with cgroup v2")
	}
	if err == nil {
		err = r.cfg.Store.CheckImages()
	}
	if err != nil {
		return "", fmt.Errorf("this node cannot run images: %w", err)
	}
	return runtime, nil
}

// checkContainer returns what this node lacks to run a container. The image need not be there yet.
func (r *Runner) checkContainer(c *oci.Container) error {
	if _, err := r.findContainerTools(); err != nil {
		return err
	}
	if c.Init {
		if _, err := oci.FindInit(); err != nil {
			return err
		}
	}
	for _, m := range c.Mounts {
		if m.OfMachine && !c.Joins && isMissing(m.Source) {
			return fmt.Errorf("it mounts %s, which does not exist on this node", m.Source)
		}
	}
	return nil
}

// prepareContainerLaunch looks up the command, folder, environment and user of s in its image. The result describes the
// program inside the container, but with the ids that the machine sees.
func (r *Runner) prepareContainerLaunch(s *Spec) (*launch, error) {
	err := r.checkContainer(s.Container)
	if err == nil {
		// The runtime passes through the store as the root of the container.
		err = (&launch{cred: &syscall.Credential{Uid: layout.FirstID, Gid: layout.FirstID}}).checkFolders(&Spec{Folders: s.Folders})
	}
	if err != nil {
		return nil, unfitError{fmt.Errorf("cannot start: %v", err)}
	}
	l, err := openImageOf(s)
	if err == nil {
		l.container.runtime, err = r.findContainerTools()
	}
	if err == nil {
		err = l.setContainerCommand(s)
	}
	if err == nil {
		err = l.buildContainerEnv(s)
	}
	if err == nil {
		err = l.container.lookUpSecretOwners(s)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot start: %v", err)
	}
	l.container.reaperFiles = r.findReaperFiles(s, l.container.image)
	return l, nil
}

// openImageOf returns a launch that has only the image and the user of s.
func openImageOf(s *Spec) (*launch, error) {
	if s.Folders == nil || s.Folders.Files == "" {
		return nil, errors.New("it has no image")
	}
	image, err := oci.OpenImage(s.Folders.Files, s.Container.Mounts)
	if err != nil {
		return nil, err
	}
	user, err := image.LookUpUser(s.User, s.Group)
	if err != nil {
		return nil, err
	}
	cred := &syscall.Credential{Uid: layout.FirstID + user.UID, Gid: layout.FirstID + user.GID}
	return &launch{cred: cred, container: &containerLaunch{image: image, user: user}}, nil
}

// lookUpSecretOwners finds the owners of secret files in the image.
func (c *containerLaunch) lookUpSecretOwners(s *Spec) (err error) {
	c.secretOwners = make(map[string]oci.User)
	for file, access := range s.Container.SecretAccess {
		user, group := access.Owner, access.Group
		if user == "" {
			user, group = s.User, cmp.Or(group, s.Group)
		}
		if c.secretOwners[file], err = c.image.LookUpUser(user, group); err != nil {
			return fmt.Errorf("cannot give the secret file %s its owner: %w", file, err)
		}
	}
	return nil
}

func (l *launch) setContainerCommand(s *Spec) (err error) {
	c := *s.Container
	// Only the tree file's own words may refer to secrets, not those of the image.
	words, err := expand.FillSecrets(slices.Concat(c.Entrypoint, s.Argv), s.Secrets.Env)
	if err != nil {
		return err
	}
	c.Entrypoint, words = words[:len(c.Entrypoint)], words[len(c.Entrypoint):]
	l.argv = l.container.image.Command(&c, words)
	if len(l.argv) == 0 {
		return errors.New("its image has no command; set run or entrypoint")
	}
	l.dir = path.Join("/", cmp.Or(s.Dir, l.container.image.WorkingDir))
	if s.Capabilities != nil {
		_, err = capabilityMask(s.Capabilities.List)
	}
	return err
}

// buildContainerEnv sets the environment of l. A container gets no variable of the node.
func (l *launch) buildContainerEnv(s *Spec) error {
	image := l.container.image
	ofImage := slices.DeleteFunc(slices.Clone(image.Env), func(entry string) bool {
		name, _, _ := strings.Cut(entry, "=")
		return slices.Contains(s.Container.UnsetEnv, name)
	})
	lists := [][]string{{"PATH=" + defaultPath, "HOME=" + l.container.user.Home, "HOSTNAME=" + s.Container.Hostname}, ofImage}
	for _, name := range append([]string{s.EnvFile}, s.MoreEnvFiles...) {
		if name == "" {
			continue
		}
		name, optional := strings.CutPrefix(name, "-")
		text, err := image.ReadFile(resolveInDir(l.dir, name), envfile.MaxSize)
		if optional && errors.Is(err, fs.ErrNotExist) {
			continue
		}
		var env []string
		if err == nil {
			env, err = s.parseEnvFile(text, slices.Concat(lists...))
		}
		if err != nil {
			return fmt.Errorf("cannot read env_file %s in its container: %v", name, err)
		}
		lists = append(lists, env)
	}
	l.env = mergeEnv(append(lists, s.Env, s.Secrets.Env)...)
	return checkEnv(l.env)
}

// containerProcess returns the process that the runtime must start for l.
func (l *launch) containerProcess(s *Spec) oci.Process {
	process := oci.Process{Argv: l.argv, Env: l.env, Dir: l.dir, User: l.container.user, Umask: s.Umask, NoNewPrivs: s.NoNewPrivs}
	if s.Container.Init {
		process.Argv = slices.Concat([]string{oci.InitPath, "--"}, l.argv)
	}
	if s.Capabilities != nil {
		process.Capabilities, process.CapabilitiesForRoot = append([]string{}, s.Capabilities.List...), s.Container.CapabilitiesForRoot
	}
	process.Limits = make(map[string][2]uint64)
	for name, limit := range s.Limits {
		process.Limits[name] = [2]uint64{limit.Soft, limit.Hard}
	}
	if s.needsNotifySocket() {
		process.Env = mergeEnv(process.Env, notifySocketEnv(s, oci.NotifyPath), []string{envStore + "=0"})
	}
	if l.hasReaper() {
		wrapInReaper(&process, l.container.reaperFiles)
	}
	return process
}

// prepareVolumesForContainer fills the new volumes of s from its image, and gives them to the container's user.
func (r *Runner) prepareVolumesForContainer(s *Spec, volumes []claim.Volume, l *launch) error {
	for _, v := range volumes {
		var content *os.File
		isMountOfVolume := func(m oci.Mount) bool {
			return m.Source == v.Path && m.Subfolder == v.Subfolder && m.ReadOnly == v.ReadOnly
		}
		if i := slices.IndexFunc(s.Container.Mounts, isMountOfVolume); i >= 0 && !s.Container.Mounts[i].NoCopy {
			content = l.container.image.OpenFolder(s.Container.Mounts[i].Path)
		}
		err := r.cfg.Store.PrepareForContainer(v, content, int(l.cred.Uid), int(l.cred.Gid))
		content.Close() // it may be nil
		if err != nil {
			return fmt.Errorf("cannot start: cannot prepare volume %s: %w", v.Name, err)
		}
	}
	return nil
}
