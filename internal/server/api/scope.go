package api

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/treeinfo/fields"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// This file restricts a caller with rights for one tree to that tree. Package fields decides what such a
// caller may write in a tree file.

func forbidden(format string, args ...any) *apitype.Problem {
	return newProblem(http.StatusForbidden, apitype.CodeForbidden, fmt.Sprintf(format, args...))
}

// checkTreeScope refuses a request that goes beyond the one tree that its caller may use. For a list
// request, it stores the name of that tree in the input (Asked), so that the list shows only that tree.
func (s *Server) checkTreeScope(rights access.Rights, in any) error {
	if rights.Tree == "" {
		return nil
	}
	paths, files, err := targetsOfInput(in)
	if err != nil {
		return err
	}
	for i := range files {
		paths = append(paths, files[i].Name)
	}
	for _, path := range paths {
		if tree.TreeName(path) != rights.Tree {
			return forbidden("%s may only use the tree %s, and %s is not in it", rights.Name, rights.Tree, path)
		}
	}
	if list, ok := in.(listRequest); ok {
		list.restrictToTree(rights.Tree)
	}
	if rights.Role < access.Admin {
		return nil
	}
	for i := range files {
		if err := s.checkChangeRights(rights, fields.Change{File: &files[i]}); err != nil {
			return err
		}
		if err := s.checkURLRights(rights, &files[i]); err != nil {
			return err
		}
		if err := s.checkPortRights(rights, &files[i]); err != nil {
			return err
		}
		// This tells plan and uploads early. Only the check in commitWithinShares is safe from other requests.
		if err := s.checkShares(rights.Tree, fields.Change{File: &files[i]}); err != nil {
			return err
		}
	}
	return nil
}

// The inputs of requests implement these interfaces, some by embedding Asked or PortInput.
type (
	listRequest  interface{ restrictToTree(string) }
	portRequest  interface{ portPath() string }
	filesRequest interface{ treeOfFiles() string }
)

var (
	_ listRequest  = (*Asked)(nil)
	_ portRequest  = (*PortInput)(nil)
	_ filesRequest = (*treeFilesInput)(nil)
	_ filesRequest = (*folderInput)(nil)
	_ filesRequest = (*beginUploadInput)(nil)
	_ filesRequest = (*readBlocksInput)(nil)
	_ filesRequest = (*previewInput)(nil)
)

// targetsOfInput returns the paths and the tree files that a request names. A request for a list may
// name neither. An input type that is not listed here concerns the whole cluster, and gets an error.
func targetsOfInput(in any) (paths []string, files []tree.Spec, err error) {
	switch in := in.(type) {
	case *Asked, *targetsInput, *streamInput, *leavingInput:
	case *eventsInput:
		paths = optionalPath(in.Path)
	case *explainInput:
		paths = optionalPath(in.Path)
	case *saysInput:
		paths = optionalPath(in.Path)
	case *childrenInput:
		paths = optionalPath(in.Path)
	case *usageHistoryInput:
		paths = optionalPath(in.Path)
	case *usageInput:
		paths = optionalPath(in.Path)
	case *problemsInput, *dryRunInput: // Overview and DryRun check the rights themselves
	case *diffInput:
		paths = []string{in.Name}
	case *treeNameInput:
		paths = []string{in.Name}
	case portRequest:
		paths = []string{in.portPath()}
	case filesRequest:
		paths = []string{in.treeOfFiles()}
	case *PathInput:
		paths = []string{in.Path}
	case *logsInput:
		paths = []string{in.Path}
	case *treeInput:
		paths = []string{in.Name}
	case *SecretNamed:
		paths = []string{in.Name}
	case *volumeInput:
		paths = []string{in.Name}
	case *acceptInput:
		paths = []string{in.Name}
	case *importInput:
		paths = []string{in.Name}
	case *exportInput:
		paths = []string{in.Name}
	case *secretValue:
		paths = []string{in.Name}
	case *secretValuesInput:
		paths = sortedKeys(in.Body.Values)
	case *verbInput:
		paths = []string{in.Body.Path}
	case *reloadInput:
		paths = []string{in.Body.Path}
	case *execInput:
		paths = []string{in.Body.Path}
	case *instancesInput:
		paths = []string{in.Body.Path}
	case *scaleInput:
		paths = []string{in.Body.Path}
	case *rebalanceInput: // without a path, it covers the caller's tree
		paths = optionalPath(in.Body.Path)
	case *runJobInput:
		paths = []string{in.Body.Path}
	case *runInput:
		paths = []string{in.Path}
	default:
		return targetsOfBackups(in)
	}
	return paths, nil, nil
}

// optionalPath returns a list with the path, or nil if the path is empty.
func optionalPath(path string) []string {
	if path == "" {
		return nil
	}
	return []string{path}
}

// targetsOfBackups is targetsOfInput for the inputs about backups, and for the remaining inputs.
func targetsOfBackups(in any) (paths []string, files []tree.Spec, err error) {
	switch in := in.(type) {
	case *logNamesInput:
		paths = []string{in.Path}
	case *cancelBackupInput:
		paths = []string{in.Path}
	case *backupsInput:
		paths = slices.DeleteFunc([]string{in.Volume}, func(name string) bool { return name == "" })
	case *backupInput:
		paths = []string{in.Name}
	case *exportBackupInput:
		paths = []string{in.Name}
	case *RestoreChoice:
		paths = in.targetPaths()
	case *restoreBackupInput:
		paths = in.targetPaths()
	case *volumeRestoreInput:
		paths = []string{in.Volume}
	case *cancelRestoreInput:
		paths = []string{in.Volume}
	default:
		return targetsOfTreeFiles(in)
	}
	return paths, nil, nil
}

// targetsOfTreeFiles is targetsOfInput for the inputs that can have tree files.
func targetsOfTreeFiles(in any) (paths []string, files []tree.Spec, err error) {
	switch in := in.(type) {
	case *stageInput:
		paths = []string{in.Name}
		if in.Body.File != "" {
			files, err = parseTreeFiles([]string{in.Body.File})
		}
	case *applyInput:
		paths = []string{in.Name}
		files, err = parseTreeFiles([]string{string(in.RawBody)})
	case *planInput:
		files, err = parseTreeFiles([]string{string(in.RawBody)})
	case *plansInput:
		files, err = parseTreeFiles(in.Body.Apply)
	case *changesInput:
		paths = in.Body.Delete
		files, err = parseTreeFiles(in.Body.Apply)
	default:
		paths, err = targetsOfTraffic(in)
	}
	return paths, files, err
}

func wholeClusterRefusal() *apitype.Problem {
	return forbidden("this is about the whole cluster, and your rights are for one tree")
}

// isAboutWholeCluster reports whether checkTreeScope refuses every request with this type of input.
func isAboutWholeCluster[I any](empty *I) bool {
	_, _, err := targetsOfInput(empty)
	var p *apitype.Problem
	return errors.As(err, &p) && p.Status == http.StatusForbidden
}

// checkRolloutAllowed refuses to resume an update, or to roll it back, if that would lead to a file that
// the caller may not apply.
func (s *Server) checkRolloutAllowed(ctx context.Context, verb tree.RolloutVerb, ask apitype.Ask) (err error) {
	user := requestInfoOf(ctx).rights.As
	if user == "" || verb == tree.RolloutPause {
		return nil
	}
	s.cluster.Machine().View(func(v fsm.View) {
		t := v.Tree(tree.TreeName(ask.Path))
		if t == nil {
			return // the state machine refuses an unknown tree
		}
		next := t.Spec()
		if verb == tree.RolloutRevert {
			next = previousRevision(t, ask.Version)
		}
		err = s.checkFileRights(user, new(t.Spec()), &next)
	})
	return err
}

// previousRevision returns an earlier file of a tree. If version is 0, that is the most recent earlier file
// whose update was complete. It returns an empty Spec if that file is not stored.
func previousRevision(t *core.Tree, version int) tree.Spec {
	if t.HasKeptCode() && (version == 0 || version == t.Version()) { // the revert gives all workers the current file
		return t.Spec()
	}
	all := t.Versions()
	for i := len(all) - 1; i >= 0; i-- {
		if version == 0 && !all[i].Unfinished || all[i].Number == version {
			return all[i].Spec
		}
	}
	return tree.Spec{}
}

// checkFileRights refuses a tree file that a caller with rights for one tree may not apply. The caller
// may run programs as user. current is the tree's file, or nil.
func (s *Server) checkFileRights(user string, current, file *tree.Spec) error {
	return refusalError(s.scopedCaller(user, current).CheckFile(file))
}

// checkProgramRights refuses a tree file in use that gives a program more privileges than its user has.
func (s *Server) checkProgramRights(user string, file *tree.Spec) error {
	return refusalError(s.scopedCaller(user, file).CheckProgramRights(file))
}

func (s *Server) scopedCaller(user string, current *tree.Spec) fields.ScopedCaller {
	return fields.ScopedCaller{User: user, Current: current, APIAddress: s.cfg.Self.API, HighestUlimit: highestUlimit}
}

// maxListedRefusals limits how many forbidden settings of a tree file an error names.
const maxListedRefusals = 10

func refusalError(refusals []fields.Refusal) error {
	if len(refusals) == 0 {
		return nil
	}
	var reasons []string
	for _, r := range refusals[:min(len(refusals), maxListedRefusals)] {
		reasons = append(reasons, r.Path+" "+r.Reason)
	}
	if more := len(refusals) - len(reasons); more > 0 {
		reasons = append(reasons, fmt.Sprintf("and %d more", more))
	}
	return forbidden("%s. Your rights are for one tree: change the file, or ask somebody who may apply all trees", strings.Join(reasons, "; "))
}

// inheritedUlimits are the ulimits that a program may set up to the hard limit that it would inherit from the node.
var inheritedUlimits = map[string]int{
	"as": unix.RLIMIT_AS, "rss": unix.RLIMIT_RSS, "data": unix.RLIMIT_DATA, "stack": unix.RLIMIT_STACK,
	"cpu": unix.RLIMIT_CPU, "rttime": unix.RLIMIT_RTTIME, "core": unix.RLIMIT_CORE, "fsize": unix.RLIMIT_FSIZE,
	"nofile": unix.RLIMIT_NOFILE, "nproc": unix.RLIMIT_NPROC, "msgqueue": unix.RLIMIT_MSGQUEUE, "sigpending": unix.RLIMIT_SIGPENDING,
}

// highestUlimit returns the highest value of a ulimit that gives a program no more than its user already
// has. It is 0 for rtprio and nice, which give priority over other processes, for memlock, which takes
// memory from them, and for unknown names.
func highestUlimit(name string) uint64 {
	resource, inherited := inheritedUlimits[name]
	if !inherited {
		return 0
	}
	var own unix.Rlimit
	if err := unix.Getrlimit(resource, &own); err != nil {
		return 0
	}
	return own.Max
}
