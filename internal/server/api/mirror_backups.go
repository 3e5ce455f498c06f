package api

import (
	"fmt"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/tree"
)

// warnOfLargeMirror returns a warning if the mirror of the worker at path can hold more than its backup.
func warnOfLargeMirror(path string, c *tree.ChildSpec) []string {
	const limit = int64(folder.MaxBlocks) * folder.BlockSize
	if c.Backup == nil || c.Program.Mirror <= limit {
		return nil
	}
	const format = "warning: the mirror of %s has %s, but its backups will fail once a volume has more than %s of files; " +
		"spread the data over several volumes, or back up a dump"
	return []string{fmt.Sprintf(format, path, textutil.Bytes(c.Program.Mirror), textutil.Bytes(limit))}
}
