package upload

import (
	"context"
	"fmt"

	"github.com/selfware/selfware/internal/remote/gitindex"
)

// checkPrivateFiles returns an error for each local folder of a tree that has private files. It names all folders at once, so
// that one edit is enough.
func (t *treeFile) checkPrivateFiles(ctx context.Context) (errs []error) {
	isTracked, checked := gitindex.NewTrackedCheck(), make(map[*localFolder]bool)
	envFiles := make(map[*localFolder][]string)
	for _, u := range t.uses {
		envFiles[u.local] = append(envFiles[u.local], u.listRequiredEnvFiles()...)
	}
	for _, u := range t.uses {
		if u.local == nil || checked[u.local] {
			continue
		}
		checked[u.local] = true
		if err := u.local.CheckPrivateFiles(ctx, isTracked, envFiles[u.local]); err != nil {
			errs = append(errs, fmt.Errorf("cannot ship %s as %s: %w", u.local.name, u.describe(), err))
		}
	}
	return errs
}
