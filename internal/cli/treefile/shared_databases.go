package treefile

import (
	"fmt"
	"strings"

	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/tree"
)

// checkDatabasesRunOnce refuses a tree in which two servers of a database would write to the same files. One replica is enough
// for that, because an update starts a second. PostgreSQL's lock file does not prevent it, since each container has its own
// process IDs. Another child counts as a second server only if it has the same image and command.
func checkDatabasesRunOnce(t tree.Spec) error {
	type server struct{ volume, subfolder, image, command string }
	children := make(map[server]string)
	for child, p := range Programs(t) {
		for _, v := range composedeploy.ListSharedDatabaseVolumes(p) {
			s := server{v.Name, v.Subfolder, p.Container.Image, strings.Join(p.Command(), " ")}
			if FindChild(t, child).Many() {
				return fmt.Errorf("two instances of %s would write to the volume %s, at least during an update, which corrupts a database; "+
					"run it without replicas or a pool, and use `mirror` for a second copy, or remove `shared` to give each instance its own data", child, v.Name)
			}
			if first := children[s]; first != "" && first != child {
				return fmt.Errorf("%s and %s would both write to the volume %s, which corrupts a database; give each child its own volume", first, child, v.Name)
			}
			children[s] = child
		}
	}
	return nil
}
