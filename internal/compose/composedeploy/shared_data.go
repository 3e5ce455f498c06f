package composedeploy

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/internal/compose/composedata"
	"github.com/selfware/selfware/tree"
)

// ListSharedDatabaseVolumes returns the shared volumes in which a container keeps the files of a common database. It leaves out
// the database's other shared volumes, such as an archive to which all members of a replicated service write.
func ListSharedDatabaseVolumes(p *tree.Program) (found []tree.Volume) {
	if p.Container == nil {
		return nil
	}
	image := strings.TrimPrefix(p.Container.Image, "docker-daemon:")
	hasDatabaseImage := composedata.IsDatabase(image, "")
	folders := []string{composedata.OldPostgresVolume, "/var/lib/mysql"} // an image that is built from a known image has another name
	switch {
	case p.Env["PGDATA"] != "":
		folders = []string{p.Env["PGDATA"]}
	case hasDatabaseImage:
		folders = composedata.KnownVolumes(image)
	}
	hasOwnVolume := slices.ContainsFunc(p.Volumes, func(v tree.Volume) bool { return !v.Shared })
	for _, v := range p.Volumes {
		hasData := slices.ContainsFunc(folders, func(folder string) bool { return findMountOf(p, folder) == v.Path })
		mayHaveData := hasDatabaseImage && len(folders) == 0 && !hasOwnVolume
		if v.Shared && !v.ReadOnly && (hasData || mayHaveData) {
			found = append(found, v)
		}
	}
	return found
}

// findMountOf returns the path of the innermost volume that contains a folder, or "".
func findMountOf(p *tree.Program, folder string) (mount string) {
	for _, v := range p.Volumes {
		if paths.IsWithin(folder, v.Path) && len(v.Path) > len(mount) {
			mount = v.Path
		}
	}
	return mount
}
