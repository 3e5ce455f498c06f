package composedeploy

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/compose/composedata"
	"github.com/selfware/selfware/tree"
)

// This file refuses the volumes that cannot be meant, even with --yes.

// CheckVolumes returns an error if a service would start without data that it must have. fetch returns the volumes of the cluster.
func (p *Project) CheckVolumes(fetch func() ([]apitype.Volume, error)) (err error) {
	if len(listVolumes(p.Tree)) == 0 {
		return nil
	}
	if p.existing, err = fetch(); err != nil {
		return err
	}
	if err := p.checkUnusedVolumes(); err != nil {
		return err
	}
	lines := slices.Concat(p.listMissingExternalVolumes(), p.listMissingFiles())
	if len(lines) == 0 {
		return nil
	}
	return errors.New("cannot apply " + p.Tree.Name + ": " + strings.Join(lines, "\n"))
}

// findInCluster returns the index in p.existing of a volume of the tree, or of one of its replicas, or -1.
func (p *Project) findInCluster(name string) int {
	return slices.IndexFunc(p.existing, func(v apitype.Volume) bool { return strings.HasPrefix(v.Name+"/", p.Tree.Name+"/"+name+"/") })
}

func (p *Project) isInCluster(name string) bool { return p.findInCluster(name) >= 0 }

// startsEmpty reports whether the tree has a volume that the cluster lacks.
func (p *Project) startsEmpty(v *composedata.Volume) bool {
	return slices.Contains(listVolumes(p.Tree), v.Name) && !p.isInCluster(v.Name)
}

// checkUnusedVolumes refuses to leave a volume unused while an empty volume is created, as after the renaming of a service.
func (p *Project) checkUnusedVolumes() error {
	before, after := listVolumes(p.Running), listVolumes(p.Tree)
	unused := slices.DeleteFunc(slices.Clone(before), func(name string) bool { return slices.Contains(after, name) || !p.isInCluster(name) })
	created := slices.DeleteFunc(after, func(name string) bool { return slices.Contains(before, name) || p.isInCluster(name) })
	if len(unused) == 0 || len(created) == 0 {
		return nil
	}
	service, target := "SERVICE", "PATH"
	if i := slices.IndexFunc(p.Data.Volumes, func(v *composedata.Volume) bool { return v.Name == created[0] }); i >= 0 && len(unused)+len(created) == 2 {
		service, target = p.Data.Volumes[i].Service, p.Data.Volumes[i].Target
	}
	return fmt.Errorf("cannot apply %s: the data in the volume %s would be left unused, while %s would start empty\n"+
		"to keep the data, add `services: {%s: {volumes: [\"%s:%s\"]}}` to %s\n"+
		"to start empty, keep the old data mounted for one deploy: add `%s` to %[7]s, apply with --yes, and then remove it again with --yes",
		p.Tree.Name, textutil.AndList(unused), textutil.AndList(created), service, unused[0], target, compose.ClusterFile,
		p.formatSpareMounts(unused, created[0]))
}

func (p *Project) listMissingExternalVolumes() (lines []string) {
	for _, v := range p.Data.Volumes {
		if v.IsExternal && p.startsEmpty(v) {
			name := p.Tree.Name + "/" + v.Name
			lines = append(lines, fmt.Sprintf("the volume %q is external, but the cluster has no volume %s; copy it from Docker with `%s`, "+
				"or from a tar archive with `%s`; to start empty, remove `external`",
				v.DockerName, name, p.formatImportCommand(v), cmdline.FormatWithFlags("volumes import", []string{name, "FILE"}, p.listNodeFlags(v.Name)...)))
		}
	}
	return lines
}

// listNodeFlags returns the flag of an import that puts a volume on the node of its services' other volumes, if they have any.
func (p *Project) listNodeFlags(volume string) (flags []string) {
	p.Tree.EachProgram(func(_ string, program *tree.Program) {
		if slices.ContainsFunc(program.Volumes, func(v tree.Volume) bool { return v.Name == volume }) && flags == nil {
			flags = p.listNodeFlagsOfProgram(program)
		}
	})
	return flags
}

func (p *Project) listNodeFlagsOfProgram(program *tree.Program) []string {
	for _, v := range program.Volumes { // the volumes of a service must be on one node
		if i := p.findInCluster(v.Name); i >= 0 {
			return []string{"--node=" + p.existing[i].Node}
		}
	}
	return nil
}

// listMissingFiles names the single files that their volumes lack. A node would mount an empty folder in the place of each.
func (p *Project) listMissingFiles() (lines []string) {
	for _, service := range slices.Sorted(maps.Keys(p.Data.Mounts)) {
		for _, m := range p.Data.Mounts[service] {
			if !m.IsFile || m.Kind != composedata.Data || !mountsSubfolder(p.Tree, m) || mountsSubfolder(p.Running, m) {
				continue
			}
			switch name := p.relativePath(m.Source); {
			case m.Volume.IsFile && slices.Contains(listVolumes(p.Running), m.Volume.Name):
				lines = append(lines, fmt.Sprintf("the volume %s has no file %q, because the running tree mounts another path at %q; keep that path",
					m.Volume.Name, name, m.Target))
			case m.FirstContent == "" && p.startsEmpty(m.Volume):
				lines = append(lines, fmt.Sprintf("the file %q is data, and the cluster does not have it yet; create it if it is missing, "+
					"and copy it with `%s`%s", name, p.formatImportCommand(m.Volume), adviseOnReadOnlyFile(m)))
			}
		}
	}
	slices.Sort(lines)
	return slices.Compact(lines)
}

func adviseOnReadOnlyFile(m composedata.Mount) string {
	if !m.Volume.IsFile {
		return ""
	}
	return "; if it is only read, add `:ro` to its mount instead"
}

// mountsSubfolder reports whether a worker of a tree has the part of a volume that m shows.
func mountsSubfolder(t tree.Spec, m composedata.Mount) (isMounted bool) {
	t.EachProgram(func(_ string, p *tree.Program) {
		isMounted = isMounted || slices.ContainsFunc(p.Volumes, func(v tree.Volume) bool { return v.Name == m.Volume.Name && v.Subfolder == m.Subfolder })
	})
	return isMounted
}

// formatImportCommand returns the command that copies the data of v from this machine, with the choices of this deploy. It copies
// the other volumes too, unless the cluster has some of the project already.
func (p *Project) formatImportCommand(v *composedata.Volume) string {
	name := p.Tree.Name
	if len(p.Running.Children) > 0 || slices.ContainsFunc(listVolumes(p.Tree), p.isInCluster) {
		name += "/" + v.Name
	}
	flags := []string{"--compose=" + p.File}
	if compose.FindClusterFile(p.Dir) == "" {
		flags = append(flags, "--flat")
	}
	for _, file := range p.Flags.MoreFiles {
		flags = append(flags, "--merge="+file)
	}
	for _, file := range p.Flags.EnvFiles {
		flags = append(flags, "--env-file="+file)
	}
	for _, profile := range p.Flags.Profiles {
		flags = append(flags, "--profile="+profile)
	}
	return cmdline.FormatWithFlags("volumes import", []string{name}, flags...)
}
