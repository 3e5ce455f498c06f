package main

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

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/cmd/selfware-node/progress"
	"github.com/selfware/selfware/cmd/selfware-node/show"
	"github.com/selfware/selfware/internal/cmdline"
	"github.com/selfware/selfware/keeper"
	"github.com/selfware/selfware/node"
)

// settleTime is how long a child may take to run again before the next one is restarted.
const settleTime = time.Minute

// restartOutdated brings the node of a data dir up to date after an update of packages: the node
// itself by an upgrade in place, then one after the other the children that still run files which
// were replaced. It stops at the first one that does not run again.
func restartOutdated(c *cli.Context) error {
	if c.Bool("group") {
		return usagef("cannot use --group with --outdated: only what runs replaced files is restarted")
	}
	dir, err := dataDir(c)
	if err != nil {
		return err
	}
	s, err := node.Load(dir)
	if err != nil {
		return explainDir(dir, err)
	}
	cl, err := clientOf(target{data: dir})
	if err != nil {
		return err
	}
	defer cl.Close()
	if _, err := cl.Version(c.Context); err != nil {
		return explain(c, err)
	}
	failed := renewNode(c, cl, dir)
	r := renewal{c: c, cl: cl, node: s.Name, below: c.Args().First(), keeper: keeperOf(dir), done: make(map[string]bool)}
	return errors.Join(failed, explain(c, r.run()))
}

// keeperOf returns the pid of the main process of a node, or 0.
func keeperOf(dir string) int {
	text, _ := os.ReadFile(filepath.Join(dir, "run", "keeper.pid"))
	pid, _ := strconv.Atoi(strings.TrimSpace(string(text)))
	return pid
}

// renewNode upgrades a node whose own program was replaced.
func renewNode(c *cli.Context, cl *client.Client, dir string) error {
	exe, _ := os.Readlink(fmt.Sprintf("/proc/%d/exe", keeperOf(dir)))
	path, replaced := strings.CutSuffix(exe, deletedMark)
	if _, err := os.Stat(path); !replaced || err != nil || c.Args().Present() {
		return nil
	}
	if err := keeper.Upgrade(dir, path); err != nil {
		return fmt.Errorf("%w%s", err, putBack(dir, path))
	}
	fmt.Fprintf(c.App.Writer, "The node of %s runs the new %s.\n", dir, path)
	ctx, cancel := context.WithTimeout(c.Context, settleTime)
	defer cancel()
	for { // it may have been the leader
		if _, err := cl.Status(ctx); err == nil || !pause(ctx, lookEvery) {
			return nil
		}
	}
}

// renewal restarts the children of one node that run replaced files.
type renewal struct {
	c      *cli.Context
	cl     *client.Client
	node   string
	below  string // only this path and what is below it; "" = all
	keeper int
	done   map[string]bool // paths that were looked after
	errs   []error         // why some were not restarted
}

func (r *renewal) run() error {
	for {
		st, err := r.cl.Status(r.c.Context)
		if err != nil {
			return err
		}
		ch, file, err := r.next(st.Trees)
		switch {
		case err != nil:
			return err
		case ch.Path == "" && len(r.done) == 0:
			fmt.Fprintln(r.c.App.Writer, "No child here runs a file that was replaced.")
			return nil
		case ch.Path == "":
			return errors.Join(r.errs...)
		}
		r.done[ch.Path] = true
		path := show.Clean(ch.Path)
		exe, _ := os.Readlink(fmt.Sprintf("/proc/%d/exe", ch.PID))
		if exe, gone := strings.CutSuffix(exe, deletedMark); gone && !fileOf(ch.PID, exe) {
			fmt.Fprintf(r.c.App.ErrWriter, "%s is left alone: its program %s was removed, so it could not start again\n", path, exe)
			continue
		}
		fmt.Fprintf(r.c.App.Writer, "%s runs the former %s\n", path, file)
		done, err := r.cl.Verb(r.c.Context, "restart", ch.Path, "")
		if err != nil { // it may be paused
			r.errs = append(r.errs, explain(r.c, err))
			continue
		}
		fmt.Fprintln(r.c.App.Writer, done.Message)
		if err := r.settle(ch); err != nil {
			return err
		}
	}
}

// next returns a child that runs a replaced file, and the file.
func (r *renewal) next(trees []api.TreeStatus) (old api.ChildStatus, file string, err error) {
	files := filesOf(r.keeper)
	for _, t := range trees {
		for _, ch := range t.Children {
			if ch.Node != r.node || ch.PID == 0 || ch.Job != nil || r.done[ch.Path] || r.below != "" && !strings.HasPrefix(ch.Path+"/", r.below+"/") {
				continue
			}
			switch f := files[groupOf(ch.PID, r.keeper)]; {
			case f.replaced != "":
				return ch, f.replaced, nil
			case f.err != nil:
				err = fmt.Errorf("cannot see which files %s runs: become root (%w)", ch.Path, f.err)
			}
		}
	}
	return old, "", err
}

// settle waits until a child that was restarted runs again.
func (r *renewal) settle(was api.ChildStatus) error {
	ctx, cancel := context.WithTimeout(r.c.Context, settleTime)
	defer cancel()
	defer progress.Begin(ctx, was.Path+" to run again").End()
	for {
		now, err := r.cl.Why(ctx, was.Path)
		switch {
		case err == nil && now.Child.Epoch != was.Epoch && (now.Child.Status == "running" || now.Child.Status == "finished"):
			return nil
		case err == nil && now.Child.Status == "failed", !pause(ctx, lookEvery):
			return fmt.Errorf("%s does not run again, so no other child is restarted: `%s` says more", was.Path, cmdline.Format("why", was.Path))
		}
	}
}

const deletedMark = " (deleted)"

// files are those that a group of processes executes.
type files struct {
	replaced string // one that is not there any more
	err      error  // why they cannot be seen
}

// filesOf returns the files of all processes on this machine, by groupOf.
func filesOf(keeper int) map[string]files {
	all, _ := filepath.Glob("/proc/[0-9]*/maps")
	groups := make(map[string]files)
	for _, path := range all {
		pid, _ := strconv.Atoi(strings.Split(path, "/")[2])
		maps, err := os.ReadFile(path)
		f := files{replaced: replaced(string(maps), func(file string) bool { return fileOf(pid, file) })}
		if errors.Is(err, fs.ErrPermission) {
			f.err = err
		}
		if f != (files{}) {
			groups[groupOf(pid, keeper)] = f
		}
	}
	return groups
}

// temporary are files that programs make, execute and delete themselves.
var temporary = regexp.MustCompile(`^/(memfd:|SYSV|dev/|tmp/|var/tmp/|run/|var/run/|\[aio\]|#)`)

// replaced returns the first program or library in /proc/PID/maps whose file is gone. there tells
// whether another file has its place.
func replaced(maps string, there func(file string) bool) string {
	for line := range strings.Lines(maps) {
		w := strings.SplitN(strings.TrimSpace(line), " ", 6)
		if len(w) < 6 || !strings.Contains(w[1], "x") {
			continue
		}
		file, gone := strings.CutSuffix(strings.TrimSpace(w[5]), deletedMark)
		if gone && (!temporary.MatchString(file) || there(file)) {
			return file
		}
	}
	return ""
}

// groupOf names the processes that belong to one child: those in its cgroup or, where children have
// none of their own, in its process group.
func groupOf(pid, keeper int) string {
	own, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cgroup", pid))
	nodes, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cgroup", keeper))
	if len(own) > 0 && string(own) != string(nodes) {
		return string(own)
	}
	group, _ := syscall.Getpgid(pid)
	return strconv.Itoa(group)
}

// fileOf tells whether a file is there for a process, which may have another root folder.
func fileOf(pid int, path string) bool {
	_, err := os.Stat(fmt.Sprintf("/proc/%d/root%s", pid, path))
	return err == nil
}
