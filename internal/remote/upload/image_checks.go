package upload

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/internal/remote/image"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/syntax/expand"
	"github.com/selfware/selfware/internal/wire/layout"
	"github.com/selfware/selfware/tree"
)

const (
	// maxAccountFileBytes limits the /etc/passwd and /etc/group that are checked.
	maxAccountFileBytes = 1 << 20
	// defaultSearchPath is the PATH of a container whose image sets none.
	defaultSearchPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
)

// imageView gives access to an image for one architecture, on this machine or in the cluster.
type imageView struct {
	manifest *folder.Manifest
	config   layout.Config
	// readBlocks returns the blocks with these hashes, which are not holes.
	readBlocks func(ctx context.Context, hashes []folder.Hash) (map[folder.Hash][]byte, error)
}

// readText returns the content of a small file, without its holes.
func (v *imageView) readText(ctx context.Context, e *folder.Entry) (text []byte, err error) {
	hashes := slices.DeleteFunc(slices.Clone(e.Blocks), folder.Hash.IsHole)
	if len(hashes) == 0 {
		return nil, nil
	}
	blocks, err := v.readBlocks(ctx, hashes)
	for _, hash := range hashes {
		text = append(text, blocks[hash]...)
	}
	return text, err
}

// loadConfig sets v.config from the image's layout.ConfigFile.
func (v *imageView) loadConfig(ctx context.Context) error {
	if err := v.manifest.CheckImage(); err != nil {
		return fmt.Errorf("the folder is not an image: %w", err)
	}
	i, _ := v.manifest.Find(layout.ConfigFile)
	data, err := v.readText(ctx, &v.manifest.Entries[i])
	if err != nil {
		return err
	}
	return json.Unmarshal(data, &v.config)
}

// imageCheck compares a program with its image.
type imageCheck struct {
	*imageView
	program *tree.Program
	// mounted has the paths of the program's volumes, mounts and scratch folders, both as written and without symbolic links.
	mounted []string
}

// checkChildInImage returns an error if a program would lose data or cannot start in an image.
func checkChildInImage(ctx context.Context, p *tree.Program, v *imageView, warn func(string)) error {
	c := imageCheck{imageView: v, program: p, mounted: listMountedPaths(v.manifest, p)}
	if err := c.checkVolumes(); err != nil {
		return err
	}
	command := c.fullCommand()
	if len(command) == 0 {
		return errors.New("it has no command; add `run` to the child")
	}
	if warning := c.describeMissingProgram(command[0]); warning != "" {
		warn(warning)
	}
	user, _, _ := strings.Cut(p.User, ":")
	if err := c.checkAccount(ctx, "user", user, "/etc/passwd"); err != nil {
		return err
	}
	return c.checkAccount(ctx, "group", p.Group, "/etc/group")
}

// listMountedPaths returns imageCheck.mounted.
func listMountedPaths(manifest *folder.Manifest, p *tree.Program) (mounted []string) {
	paths := slices.Clone(p.Container.Scratch)
	for _, m := range p.Container.Mounts {
		paths = append(paths, m.Path)
	}
	for _, volume := range p.Volumes {
		paths = append(paths, volume.Path)
	}
	for _, name := range paths {
		resolved, _ := image.Find(manifest, name, nil)
		mounted = append(mounted, name, resolved)
	}
	return mounted
}

// isMounted reports whether a path is at or below a volume, a mount or a scratch folder.
func (c imageCheck) isMounted(name string) bool {
	return slices.ContainsFunc(c.mounted, func(top string) bool { return strings.HasPrefix(name+"/", top+"/") })
}

// findEntry returns what the image has at a path, or nil. known is false if the container has something else there.
func (c imageCheck) findEntry(name string) (e *folder.Entry, known bool) {
	known = true
	_, e = image.Find(c.manifest, name, func(step string) {
		known = known && !c.isMounted(step) && step != "/dev" && (step == "/" || tree.ValidMountPath(step))
	})
	return e, known
}

// imageVolumeError is the error for the VOLUME paths of an image at which a child mounts nothing.
type imageVolumeError struct {
	paths  []string
	advice string // "" for a tree file
}

func (e *imageVolumeError) Error() string {
	var quoted []string
	for _, name := range e.paths {
		quoted = append(quoted, strconv.Quote(name))
	}
	advice := cmp.Or(e.advice, fmt.Sprintf("to keep the data, add `volumes: {data: %s}`, or if it may be lost, add `scratch: [%s]`",
		quoted[0], strings.Join(quoted, ", ")))
	return fmt.Sprintf("it keeps data in %s (VOLUME), which would be lost at each restart; %s", listNames(quoted), advice)
}

// checkVolumes refuses the VOLUME paths of the image about which the tree file says nothing. Docker would keep their data.
func (c imageCheck) checkVolumes() error {
	var missing []string
	for _, name := range c.config.Volumes {
		resolved, _ := image.Find(c.manifest, name, nil)
		if tree.ValidMountPath(name) && !c.isMounted(name) && !c.isMounted(resolved) {
			missing = append(missing, name)
		}
	}
	if len(missing) == 0 {
		return nil
	}
	return &imageVolumeError{paths: missing}
}

// fullCommand returns the entry point followed by the command.
func (c imageCheck) fullCommand() []string {
	switch p := c.program; {
	case p.Container.Entrypoint != nil:
		return slices.Concat(p.Container.Entrypoint.List, p.Argv)
	case len(p.Argv) > 0:
		return slices.Concat(c.config.Entrypoint, p.Argv)
	}
	return slices.Concat(c.config.Entrypoint, c.config.Cmd)
}

// describeMissingProgram returns a warning if the container certainly has no such program, and otherwise "".
func (c imageCheck) describeMissingProgram(name string) string {
	workingDir := c.program.Dir
	if expand.HasInstance(workingDir) {
		return ""
	}
	if workingDir == "" {
		workingDir = "/" + c.config.WorkingDir
	}
	folders, where := []string{""}, "in the image"
	if !strings.Contains(name, "/") {
		searchPath, known := c.searchPath()
		if !known {
			return ""
		}
		folders, where = strings.Split(searchPath, ":"), "in the PATH of the image"
	}
	for _, dir := range folders {
		full := name
		if dir != "" {
			full = dir + "/" + name
		}
		if !path.IsAbs(full) {
			full = workingDir + "/" + full
		}
		e, known := c.findEntry(full)
		if !known || strings.Contains(full, "$") || e != nil && e.Kind == folder.File && e.Mode&0o111 != 0 {
			return ""
		}
	}
	return fmt.Sprintf("there is no executable file %q %s, so the child cannot start; correct `run` or `entrypoint`", name, where)
}

// searchPath returns the container's PATH. known is false if an env file or an encrypted value may set it.
func (c imageCheck) searchPath() (value string, known bool) {
	if own, isSet := c.program.Env["PATH"]; isSet {
		return own, true
	}
	value = defaultSearchPath
	for _, variable := range c.config.Env {
		if rest, isPath := strings.CutPrefix(variable, "PATH="); isPath {
			value = rest
		}
	}
	return value, len(c.program.EnvFiles()) == 0 && c.program.EncryptEnv["PATH"] == ""
}

// checkAccount refuses the name of a user or a group if file certainly does not list it. key is the key of the tree file.
func (c imageCheck) checkAccount(ctx context.Context, key, name, file string) error {
	e, known := c.findEntry(file)
	isNumber := strings.Trim(name, "0123456789") == ""
	if isNumber || name == "root" || !known || e != nil && e.Size > maxAccountFileBytes {
		return nil
	}
	var text []byte
	if e != nil {
		var err error
		text, err = c.readText(ctx, e)
		if err != nil {
			return nil // the node checks the account too
		}
	}
	for line := range strings.Lines(string(text)) {
		if strings.HasPrefix(strings.TrimSpace(line), name+":") {
			return nil
		}
	}
	return fmt.Errorf("its %s has no %s %q; set `%s` to a name from that file, or to a number", file, key, name, key)
}
