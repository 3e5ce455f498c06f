package cmdline

import "strings"

// DescribeSkipped names the finished children that a rollback did not run again, and the command that runs them. It
// returns "" if there are none.
func DescribeSkipped(paths []string) string {
	switch len(paths) {
	case 0:
		return ""
	case 1:
		return paths[0] + " is skipped, because it has finished before; `" + Format("start", paths[0]) + "` runs it"
	}
	return strings.Join(paths, ", ") + " are skipped, because they have finished before; run each with a command such as `" + Format("start", paths[0]) + "`"
}
