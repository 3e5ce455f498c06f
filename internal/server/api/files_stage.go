package api

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/leader"
	"github.com/selfware/selfware/internal/storage/fileapi"
	"github.com/selfware/selfware/tree"
)

// This file makes sure that a tree file takes effect only after the nodes have its folders.

const (
	// stageWait is how long the answer to a stage request is held back while the nodes are not ready.
	stageWait = time.Second
	// fetchWait is about how long a write waits for nodes that are fetching its folders.
	fetchWait = 15 * time.Second
)

type stageInput struct {
	Name string `path:"name" maxLength:"64" doc:"Name of the tree"`
	Body fileapi.FilesToStage
}

// spec returns the spec to stage.
func (in *stageInput) spec() (*tree.Spec, error) {
	if (in.Body.File == "") == (len(in.Body.Digests) == 0) {
		return nil, badRequest("give either file or digests")
	}
	if in.Body.File == "" {
		return specWithFolders(in.Name, in.Body.Digests)
	}
	return parseResolvedFile(in.Name, in.Body.File)
}

// parseResolvedFile parses the file of the tree with this name, in which digests have replaced all sources.
func parseResolvedFile(name, text string) (*tree.Spec, error) {
	parsed, err := parseTreeFile(name+".yaml", []byte(text))
	if err != nil {
		return nil, err
	}
	if parsed.Name != name {
		return nil, badRequest("the file describes the tree %q, but it was sent for %q", parsed.Name, name)
	}
	return &parsed, checkFilesResolved(&parsed)
}

// specWithFolders returns a spec that is only staged, and never applied. Its workers do not fail over, so no node
// prefetches their folders.
func specWithFolders(name string, digests []string) (*tree.Spec, error) {
	if !tree.ValidID(name) {
		return nil, badRequest("%q is not a valid name for a tree", name)
	}
	s := &tree.Spec{Name: name}
	for i, digest := range digests {
		if !tree.ValidDigest(digest) {
			return nil, badRequest("%.80q is not a digest", digest)
		}
		program := &tree.Program{Files: []tree.Files{{Digest: digest}}}
		s.Children = append(s.Children, tree.ChildSpec{ID: fmt.Sprintf("(folder %d)", i+1), Stays: true, Program: program})
	}
	return s, nil
}

func (s *Server) stageFiles(ctx context.Context, in *stageInput) (*answer[fileapi.StageProgress], error) {
	staged, err := in.spec()
	if err != nil {
		return nil, err
	}
	s.adoptRules(staged)
	p, err := awaitStage(ctx, s.shipping, staged)
	if err != nil {
		return nil, err
	}
	if !p.Ready && !errors.Is(p.Err, leader.ErrPending) {
		return nil, p.Err
	}
	progress := fileapi.StageProgress{Ready: p.Ready, Nodes: []fileapi.FetchingNode{}}
	for _, n := range p.Nodes {
		progress.Nodes = append(progress.Nodes, fileapi.FetchingNode{Name: n.Name, Missing: n.Missing, Done: n.Done, Total: n.Total, Failed: n.Failed})
	}
	return &answer[fileapi.StageProgress]{s.replicaIndex(), progress}, nil
}

// awaitStage stages a spec, and returns its progress when it is ready, or after stageWait. It also waits after a
// refusal, because the report that corrects it may be on its way.
func awaitStage(ctx context.Context, c *leader.Coordinator, staged *tree.Spec) (leader.Progress, error) {
	ctx, cancel := context.WithTimeout(ctx, stageWait)
	defer cancel()
	for {
		changed := c.Changed()
		p, err := c.Stage(staged)
		if err != nil || p.Ready || ctx.Err() != nil {
			return p, err
		}
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
}

// checkFilesResolved refuses a spec that names the source of files, of an image or of a mount,
// which only the machine that applies it can read.
func checkFilesResolved(s *tree.Spec) (err error) {
	s.EachProgram(func(path string, p *tree.Program) {
		const hint = "apply the tree file with `selfware-node apply FILE`"
		switch c := p.Container; {
		case err != nil || p.IsUploaded():
		case c == nil:
			err = badRequest("the files of %s are a path or a URL, which the cluster does not read; %s, which uploads them", path, hint)
		case len(c.Folders) == 0:
			err = badRequest("the image %q of %s has no digests, and the cluster does not read images; %s, which uploads it", c.Image, path, hint)
		case c.Expose:
			err = badRequest("%s has `expose: true`, and the cluster does not read images; %s, which adds the ports", path, hint)
		default:
			err = badRequest("a mount of %s is a path or a URL, which the cluster does not read; %s, which uploads it", path, hint)
		}
	})
	return err
}

// needsStore reports whether a worker of a spec has files or an image.
func needsStore(s *tree.Spec) (needs bool) {
	s.EachProgram(func(_ string, p *tree.Program) { needs = needs || len(p.Files) > 0 || p.Container != nil })
	return needs
}

// submitWithFiles submits a command. If the command brings tree files into effect, it first waits until the nodes have
// their folders.
func (s *Server) submitWithFiles(ctx context.Context, cmd fsm.Command) (r fsm.Result, err error) {
	found := s.searchEmptyVolumes(ctx, cmd)
	if err := s.prepareSitesForSpecs(ctx, &cmd); err != nil {
		return r, err
	}
	specs := slices.DeleteFunc(s.specsOf(cmd), func(next *tree.Spec) bool { return next == nil || !needsStore(next) })
	if len(specs) == 0 {
		return s.submitWithinShares(ctx, cmd, found)
	}
	for _, next := range specs {
		if err := checkFilesResolved(next); err != nil {
			return r, err
		}
	}
	for began := time.Now(); ; {
		err := s.shipping.Propose(ctx, specs, func() (err error) {
			r, err = s.submitWithinShares(ctx, cmd, found)
			return err
		})
		if !errors.Is(err, leader.ErrPending) {
			return r, err
		}
		if ctx.Err() != nil || time.Since(began) >= fetchWait {
			return r, newProblem(http.StatusServiceUnavailable, apitype.CodeBusy, err.Error()+"; "+textutil.NothingWasDone+", but the nodes keep fetching, so retry in a moment")
		}
	}
}

// specsOf returns the tree files that a command brings into effect. An element may be nil.
func (s *Server) specsOf(cmd fsm.Command) (specs []*tree.Spec) {
	switch {
	case cmd.Type == fsm.TypeApplyTree:
		specs = append(specs, cmd.Tree)
	case cmd.Type == fsm.TypeBatch:
		for _, part := range cmd.Batch {
			specs = append(specs, s.specsOf(part)...)
		}
	case isRevert(cmd):
		specs = append(specs, s.revertTarget(tree.TreeName(cmd.Verb.Path), cmd.Verb.Version))
	}
	return specs
}

// revertTarget returns the spec that a rollback would restore, or nil if there is no such tree.
func (s *Server) revertTarget(name string, version int) (target *tree.Spec) {
	s.cluster.Machine().View(func(v fsm.View) { target = findRevertTarget(v, name, version) })
	return target
}

func findRevertTarget(v fsm.View, name string, version int) *tree.Spec {
	switch t := v.Tree(name); {
	case t == nil:
		return nil
	case version == 0 && t.RollbackSpec() != nil:
		return t.RollbackSpec()
	default:
		return new(previousRevision(t, version))
	}
}
