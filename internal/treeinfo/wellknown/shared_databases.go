package wellknown

import (
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/tree"
)

// CheckDatabasesRunOnce refuses a tree in which two servers of a database would write to the same files. One replica is enough
// for that, because an update starts a second. PostgreSQL's lock file does not prevent it, since each container has its own
// process IDs. Another child counts as a second server only if it has the same image and command.
func CheckDatabasesRunOnce(t tree.Spec) error {
	return make(databaseOwners).checkChildren(t.Name, t.Children)
}

// databaseFiles identifies the files of one database server.
type databaseFiles struct{ volume, subfolder, image, command string }

// databaseOwners has the path of the child that writes to each database.
type databaseOwners map[databaseFiles]string

func (owners databaseOwners) checkChildren(parent string, children []tree.ChildSpec) error {
	for i := range children {
		c, path := &children[i], parent+"/"+children[i].ID
		if err := owners.checkChildren(path, c.Children); err != nil {
			return err
		}
		for _, v := range listSharedDatabaseVolumes(c.Program) {
			files := databaseFiles{v.Name, v.Subfolder, c.Program.Container.Image, strings.Join(c.Program.Command(), " ")}
			if c.Many() {
				return fmt.Errorf("two instances of %s would write to the volume %s, at least during an update, which corrupts a database; "+
					"run it without replicas or a pool, and use `mirror` for a second copy, or remove `shared` to give each instance its own data", path, v.Name)
			}
			if first := owners[files]; first != "" && first != path {
				return fmt.Errorf("%s and %s would both write to the volume %s, which corrupts a database; give each child its own volume", first, path, v.Name)
			}
			owners[files] = path
		}
	}
	return nil
}

// listSharedDatabaseVolumes returns the shared volumes in which a container keeps the files of a common database. It leaves out
// the database's other shared volumes, such as an archive to which all members of a replicated service write.
func listSharedDatabaseVolumes(p *tree.Program) (found []tree.Volume) {
	if p == nil || p.Container == nil {
		return nil
	}
	image := strings.TrimPrefix(p.Container.Image, "docker-daemon:")
	hasDatabaseImage := IsDatabase(image, "")
	folders := []string{OldPostgresVolume, "/var/lib/mysql"} // an image that is built from a known image has another name
	switch {
	case p.Env["PGDATA"] != "":
		folders = []string{p.Env["PGDATA"]}
	case hasDatabaseImage:
		folders = ImageVolumes(image)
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
