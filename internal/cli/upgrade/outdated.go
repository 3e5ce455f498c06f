//go:build linux && !clientonly

package upgrade

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/cli/await"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/datadir"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/progress"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/node"
	"github.com/selfware/selfware/internal/wire/layout"
	"github.com/selfware/selfware/tree"
)

// restartTimeout is how long a restarted child, or an upgraded node, may take to run again.
const restartTimeout = time.Minute

// RestartOutdated brings the node of a data dir up to date after a package update. It first upgrades the
// node in place. Then it restarts, one at a time, the children that still run replaced files. It stops
// at the first child that does not come back up.
func RestartOutdated(c *cli.Context) error {
	if c.Bool("group") {
		return exit.Usagef("cannot use --group with --outdated: only the children that run replaced files are restarted")
	}
	dir, err := datadir.Find(c)
	if err != nil {
		return err
	}
	s, err := node.Load(dir)
	if err != nil {
		return datadir.ExplainError(dir, err)
	}
	cl, err := connect.NewClient(connect.Target{Data: dir})
	if err != nil {
		return err
	}
	defer cl.Close()
	if _, err := cl.Version(c.Context); err != nil {
		return connect.ExplainError(c, err)
	}
	failed := upgradeNodeIfReplaced(c, cl, dir)
	r := outdatedRestarter{c: c, cl: cl, node: s.Name, below: c.Args().First(), keeperPID: readKeeperPID(dir), done: make(map[string]bool)}
	return errors.Join(failed, connect.ExplainError(c, r.restartAll()))
}

// readKeeperPID returns the pid of a node's main process, or 0.
func readKeeperPID(dir string) int {
	text, _ := os.ReadFile(filepath.Join(dir, "run", "keeper.pid"))
	pid, _ := strconv.Atoi(strings.TrimSpace(string(text)))
	return pid
}

// upgradeNodeIfReplaced upgrades a node in place if its binary was replaced on disk.
func upgradeNodeIfReplaced(c *cli.Context, cl *client.Client, dir string) error {
	exe, _ := os.Readlink(fmt.Sprintf("/proc/%d/exe", readKeeperPID(dir)))
	path, replaced := strings.CutSuffix(exe, deletedSuffix)
	if _, err := os.Stat(path); !replaced || err != nil || c.Args().Present() {
		return nil
	}
	if err := switchBinary(c.Context, dir, path, false); err != nil {
		return err
	}
	fmt.Fprintf(c.App.Writer, "The node of %s runs the new %s.\n", dir, path)
	ctx, cancel := context.WithTimeout(c.Context, restartTimeout)
	defer cancel()
	for { // the node may have been the leader, so wait for an election
		if _, err := cl.Status(ctx); err == nil || !wait.Sleep(ctx, await.PollInterval) {
			return nil
		}
	}
}

// outdatedRestarter restarts the children of one node that run replaced files.
type outdatedRestarter struct {
	c         *cli.Context
	cl        *client.Client
	node      string
	below     string // restart only this path and what is below it; "" means all
	keeperPID int
	done      map[string]bool // paths that were already handled
	errs      []error         // why some children were not restarted
}

func (r *outdatedRestarter) restartAll() error {
	for {
		st, err := r.cl.Status(r.c.Context)
		if err != nil {
			return err
		}
		ch, file, err := r.findOutdatedChild(st.Trees)
		switch {
		case err != nil:
			return err
		case ch.Path == "" && len(r.done) == 0:
			fmt.Fprintln(r.c.App.Writer, "No child on this node runs a file that was replaced.")
			return nil
		case ch.Path == "":
			return errors.Join(r.errs...)
		}
		r.done[ch.Path] = true
		path := show.Clean(ch.Path)
		exe, _ := os.Readlink(fmt.Sprintf("/proc/%d/exe", ch.PID))
		if exe, gone := strings.CutSuffix(exe, deletedSuffix); gone && !fileExistsForProcess(ch.PID, exe) {
			fmt.Fprintf(r.c.App.ErrWriter, "%s is not restarted: its program %s was removed, so it could not start again\n", path, exe)
			continue
		}
		fmt.Fprintf(r.c.App.Writer, "%s still runs the old %s\n", path, file)
		done, err := r.cl.Verb(r.c.Context, "restart", ch.Path, "")
		if err != nil { // the child may be paused
			r.errs = append(r.errs, connect.ExplainError(r.c, err))
			continue
		}
		fmt.Fprintln(r.c.App.Writer, done.Message)
		if err := r.waitUntilRestarted(ch); err != nil {
			return err
		}
	}
}

// findOutdatedChild returns a child that runs a replaced file, and the file.
func (r *outdatedRestarter) findOutdatedChild(trees []apitype.TreeStatus) (old apitype.ChildStatus, file string, err error) {
	files := scanReplacedFiles(r.keeperPID)
	for _, t := range trees {
		for _, ch := range t.Children {
			runsHere := ch.Node == r.node && ch.PID != 0
			if !runsHere || ch.Job != nil || r.done[ch.Path] || r.below != "" && !strings.HasPrefix(ch.Path+"/", r.below+"/") {
				continue
			}
			switch f := files[processGroupKey(ch.PID, r.keeperPID)]; {
			case f.replaced != "":
				return ch, f.replaced, nil
			case f.err != nil:
				err = fmt.Errorf("cannot see which files %s runs: become root (%w)", ch.Path, f.err)
			}
		}
	}
	return old, "", err
}

// waitUntilRestarted waits until a restarted child runs again.
func (r *outdatedRestarter) waitUntilRestarted(was apitype.ChildStatus) error {
	ctx, cancel := context.WithTimeout(r.c.Context, restartTimeout)
	defer cancel()
	defer progress.Begin(ctx, was.Path+" to run again").End()
	for {
		now, err := r.cl.Why(ctx, was.Path)
		switch {
		case err == nil && now.Child.Epoch != was.Epoch && (now.Child.Status == tree.PhaseRunning || now.Child.Status == tree.PhaseFinished):
			return nil
		case err == nil && now.Child.Status == tree.PhaseFailed, !wait.Sleep(ctx, await.PollInterval):
			return fmt.Errorf("%s did not come back up, so no other child is restarted; run `%s` for details", was.Path, cmdline.Format("why", was.Path))
		}
	}
}

const deletedSuffix = " (deleted)"

// replacedFileScan is the result of checking the files that a group of processes executes.
type replacedFileScan struct {
	replaced string // a file that was deleted or replaced, if any
	err      error  // why the files could not be checked
}

// scanReplacedFiles checks all processes on this machine for replaced files. The keys of the result come
// from processGroupKey.
func scanReplacedFiles(keeperPID int) map[string]replacedFileScan {
	all, _ := filepath.Glob("/proc/[0-9]*/maps")
	groups := make(map[string]replacedFileScan)
	for _, path := range all {
		pid, _ := strconv.Atoi(strings.Split(path, "/")[2])
		maps, err := os.ReadFile(path)
		f := replacedFileScan{replaced: findReplacedFile(pid, string(maps))}
		if errors.Is(err, fs.ErrPermission) {
			f.err = err
		}
		if f != (replacedFileScan{}) {
			groups[processGroupKey(pid, keeperPID)] = f
		}
	}
	return groups
}

// temporaryFilePattern matches files that programs create, execute and delete themselves.
var temporaryFilePattern = regexp.MustCompile(`^/(memfd:|SYSV|dev/|tmp/|var/tmp/|run/|var/run/|anon_hugepage|\[aio\]|#)`)

// deletedMapping is executable memory of a process whose file was deleted.
type deletedMapping struct {
	addresses string // as in /proc/PID/maps
	file      string
}

// findReplacedFile returns the first program or library of a process that a restart would renew, or "". procMaps is the
// text of /proc/PID/maps.
func findReplacedFile(pid int, procMaps string) string {
	for _, m := range listDeletedMappings(procMaps, func(file string) bool { return fileExistsForProcess(pid, file) }) {
		if !isOwnFileOfContainer(pid, m) {
			return m.file
		}
	}
	return ""
}

// listDeletedMappings returns the programs and libraries in the text of /proc/PID/maps whose files were deleted. Shared
// memory never counts. A temporary file counts only if fileExists reports that another file has taken its place.
func listDeletedMappings(procMaps string, fileExists func(file string) bool) (deleted []deletedMapping) {
	for line := range strings.Lines(procMaps) {
		w := strings.SplitN(strings.TrimSpace(line), " ", 6)
		if len(w) < 6 || !strings.Contains(w[1], "x") {
			continue
		}
		file, gone := strings.CutSuffix(strings.TrimSpace(w[5]), deletedSuffix)
		isSharedMemory := strings.HasSuffix(w[1], "s") && strings.HasPrefix(file, "/dev/") // /dev/zero, or in /dev/shm
		if gone && !isSharedMemory && (!temporaryFilePattern.MatchString(file) || fileExists(file)) {
			deleted = append(deleted, deletedMapping{w[0], file})
		}
	}
	return deleted
}

// isOwnFileOfContainer reports whether a process runs in a container, and the deleted file belongs to a user of containers.
// That is so for its image, and for whatever it has written, also to a volume. Files of the machine have other owners.
func isOwnFileOfContainer(pid int, m deletedMapping) bool {
	var root, file syscall.Stat_t
	if syscall.Stat(fmt.Sprintf("/proc/%d/root", pid), &root) != nil || !layout.IsContainerID(root.Uid) {
		return false
	}
	start, end, _ := strings.Cut(m.addresses, "-")
	err := syscall.Stat(fmt.Sprintf("/proc/%d/map_files/%s-%s", pid, strings.TrimLeft(start, "0"), strings.TrimLeft(end, "0")), &file)
	if err != nil {
		return errors.Is(err, fs.ErrNotExist) // the process no longer uses the file
	}
	return layout.IsContainerID(file.Uid)
}

// processGroupKey returns a key that all processes of one child share. The key is the child's cgroup or,
// if children have no cgroups of their own, its process group.
func processGroupKey(pid, keeperPID int) string {
	own, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cgroup", pid))
	nodes, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cgroup", keeperPID))
	if len(own) > 0 && string(own) != string(nodes) {
		return string(own)
	}
	group, _ := syscall.Getpgid(pid)
	return strconv.Itoa(group)
}

// fileExistsForProcess reports whether a path exists as seen by a process, which may have a different
// root directory.
func fileExistsForProcess(pid int, path string) bool {
	_, err := os.Stat(fmt.Sprintf("/proc/%d/root%s", pid, path))
	return err == nil
}
