package upload

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/syntax/envfile"
	"github.com/selfware/selfware/internal/syntax/expand"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// This file refuses a shipped env file that is missing or needs an env_format, before any process is stopped. A node checks
// all other env files when it starts the child.

// unclearEnvFile says why a child cannot use an env file without env_format.
type unclearEnvFile struct {
	child string
	err   error
}

// listUnclearEnvFiles checks the shipped env files of the children without env_format.
func (t *treeFile) listUnclearEnvFiles() (found []unclearEnvFile) {
	for _, u := range t.uses {
		if u.local == nil || u.image != "" || u.isFirstContent || !u.child.Program.EitherEnvFormat {
			continue
		}
		for _, name := range u.child.Program.EnvFiles() {
			if _, err := envfile.ParseEither(u.readShippedFile(strings.TrimPrefix(name, "-"))); err != nil {
				found = append(found, unclearEnvFile{u.path, fmt.Errorf("%s cannot read env_file %q, %w", u.path, name, err)})
			}
		}
	}
	return found
}

// listMissingEnvFiles returns an error for each required env file that can only come from a shipped folder, which lacks it.
func (t *treeFile) listMissingEnvFiles() (errs []error) {
	for _, u := range t.uses {
		for _, entry := range u.listRequiredEnvFiles() {
			if _, missing := findInManifest(u.local.Manifest, entry); missing {
				errs = append(errs, fmt.Errorf("%s cannot start: its env_file %q is not in %s, or it is ignored; ship the file, "+
					"or remove it from `env_file`, or write `-` before its name if it may be missing", u.path, entry, u.local.name))
			}
		}
	}
	return errs
}

// listRequiredEnvFiles returns the entries of the folder that the child needs as env files.
func (u folderUse) listRequiredEnvFiles() (entries []string) {
	if u.local == nil || u.image != "" || u.isFirstContent {
		return nil
	}
	for _, name := range u.child.Program.EnvFiles() {
		if entry := u.findEntry(name); entry != "" && !strings.HasPrefix(name, "-") {
			entries = append(entries, entry)
		}
	}
	return entries
}

// findEntry returns the path in the folder of the file that the child sees under name, whether or not it is shipped. It
// follows shipped links. It returns "" if the file may come from elsewhere.
func (u folderUse) findEntry(name string) string {
	if !path.IsAbs(name) {
		name = path.Join(u.child.Program.Dir, name)
	}
	if u.child.Program.FillsInstance && expand.HasInstance(name) {
		return ""
	}
	entry := path.Clean(name)
	if u.mount != nil {
		rest, isInside := strings.CutPrefix(entry+"/", u.mount.Path+"/")
		if !isInside {
			return ""
		}
		entry = path.Join(rest, u.local.File)
	}
	if !filepath.IsLocal(entry) || u.isCovered(entry) {
		return ""
	}
	if i, missing := findInManifest(u.local.Manifest, entry); i >= 0 || missing {
		return entry
	}
	target, err := filepath.EvalSymlinks(filepath.Join(u.local.Dir, entry))
	entry, isInside := strings.CutPrefix(target, u.local.Dir+"/")
	if err != nil || !isInside || u.isCovered(entry) {
		return ""
	}
	return entry
}

// isCovered reports whether a volume, another mount or a hook may provide what the child sees in place of an entry of the folder.
func (u folderUse) isCovered(entry string) bool {
	p, name := u.child.Program, path.Join(u.mountPath(), entry)
	covers := func(at string) bool { return len(at) > len(u.mountPath()) && strings.HasPrefix(name+"/", at+"/") }
	switch {
	case slices.ContainsFunc(p.Volumes, func(v tree.Volume) bool { return covers(v.Path) }):
		return true
	case u.mount == nil: // a hook can write only to the scratch folders, which begin with the shipped files
		return len(p.BeforeStart) > 0 && slices.ContainsFunc(p.Scratch, covers)
	}
	return slices.ContainsFunc(p.Container.Scratch, covers) ||
		slices.ContainsFunc(p.Container.Mounts, func(m tree.Mount) bool { return covers(m.Path) })
}

// readShippedFile returns the content of the file that the child sees under name, or nil if it may not be from this folder.
func (u folderUse) readShippedFile(name string) []byte {
	m, entry := u.local.Manifest, u.findEntry(name)
	i, found := m.Find(entry)
	if entry == "" || !found || m.Entries[i].Kind != folder.File || m.Entries[i].Size > envfile.MaxSize {
		return nil
	}
	data, _ := os.ReadFile(filepath.Join(u.local.Dir, entry)) // the upload reports a file that cannot be read
	return data
}

// checkEnvFiles returns an error for the unclear env files of t, except for children that keep the format they have.
func (d *Deploy) checkEnvFiles(ctx context.Context, t *treeFile) error {
	unclear := t.listUnclearEnvFiles()
	if len(unclear) == 0 {
		return nil
	}
	running, err := d.fetchRunningTree(ctx, t.spec.Name)
	if err != nil {
		return fmt.Errorf("cannot tell which env_format the running children have: %w", err)
	}
	next, err := spec.Parse(t.Path, []byte(t.Text)) // a copy, because the leader decides
	if err != nil {
		return err
	}
	envfile.KeepFormats(&next, running)
	var errs []error
	for _, f := range unclear {
		if slices.Contains(envfile.ListWithoutFormat(&next), f.child) {
			errs = append(errs, fmt.Errorf("%s: %w", t.Path, f.err))
		}
	}
	return errors.Join(errs...)
}

// fetchRunningTree returns the running tree, or nil.
func (d *Deploy) fetchRunningTree(ctx context.Context, name string) (*tree.Spec, error) {
	text, err := d.client.Spec(ctx, name)
	if problem, answered := errors.AsType[*apitype.Problem](err); answered && problem.Code == apitype.CodeNotFound {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	running, err := spec.ParseStored("the running tree "+name, []byte(text))
	if err != nil {
		return nil, err
	}
	return &running, nil
}
