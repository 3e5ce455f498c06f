package api

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/storage/fileapi"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/storage/store"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

// This file has the routes that upload and download the files of a tree. The leader passes manifests and blocks on to a
// store as streams; the store checks them.

const binaryType = "application/octet-stream"

type treeFilesInput struct {
	Name string `path:"name" maxLength:"64" doc:"Name of the tree"`
}

type folderInput struct {
	Name   string `path:"name" maxLength:"64" doc:"Name of the tree"`
	Digest string `path:"digest" pattern:"^sha256:[0-9a-f]{64}$" doc:"Digest of the folder"`
}

type beginUploadInput struct {
	Name   string `path:"name" maxLength:"64" doc:"Name of the tree"`
	Digest string `path:"digest" pattern:"^sha256:[0-9a-f]{64}$" doc:"Digest of the folder"`
	Base   string `query:"base" pattern:"^sha256:[0-9a-f]{64}$" doc:"Digest of a folder of this tree. The manifest leaves out the hashes of files whose fingerprints that folder has"`
}

type readBlocksInput struct {
	Name   string `path:"name" maxLength:"64" doc:"Name of the tree"`
	Digest string `path:"digest" pattern:"^sha256:[0-9a-f]{64}$" doc:"Digest of the folder"`
	Body   fileapi.WantedBlocks
}

func (in *treeFilesInput) treeOfFiles() string   { return in.Name }
func (in *folderInput) treeOfFiles() string      { return in.Name }
func (in *beginUploadInput) treeOfFiles() string { return in.Name }
func (in *readBlocksInput) treeOfFiles() string  { return in.Name }

func (in *folderInput) folder() plan.Folder { return plan.Folder{Tree: in.Name, Digest: in.Digest} }

// storeProblem converts an error of a node's store into an answer.
func storeProblem(node string, err error) *apitype.Problem {
	text := fmt.Sprintf("node %s: %v", node, err)
	switch {
	case errors.Is(err, store.ErrBadInput):
		return badRequest("%v", err)
	case errors.Is(err, store.ErrNoSpace):
		return newProblem(http.StatusConflict, apitype.CodeRefused, text+"; free disk space there, then apply again")
	case errors.Is(err, store.ErrUnusable):
		return newProblem(http.StatusConflict, apitype.CodeRefused, text)
	case errors.Is(err, store.ErrNotFound), errors.Is(err, store.ErrConflict):
		return newProblem(http.StatusConflict, apitype.CodeConflict, text)
	}
	return newProblem(http.StatusBadGateway, apitype.CodeUnreachable, text)
}

func (s *Server) getTreeFiles(ctx context.Context, in *treeFilesInput) (*answer[fileapi.TreeFiles], error) {
	current, index, err := s.readTreeSpec(ctx, Asked{}, in.Name)
	if err != nil {
		return nil, err
	}
	architectures, err := s.shipping.Architectures(ctx)
	if err != nil {
		return nil, err
	}
	files := fileapi.TreeFiles{Architectures: make(map[string]string), Current: listFolders(current)}
	s.cluster.Machine().View(func(v fsm.View) {
		files.Level = v.Level()
		names := nodeNamesOf(v)
		for id, arch := range architectures {
			files.Architectures[names.nameOf(id)] = arch
		}
	})
	present := make(map[plan.Folder]bool)
	for _, report := range s.shipping.Reports() { // Architectures has waited for them
		for _, f := range report.Have {
			present[f] = true
		}
	}
	for i, f := range files.Current {
		files.Current[i].Present = present[plan.Folder{Tree: in.Name, Digest: f.Digest}]
	}
	return &answer[fileapi.TreeFiles]{index, files}, nil
}

// listFolders returns the folders of a spec, which may be nil.
func listFolders(s *tree.Spec) []fileapi.CurrentFiles {
	all := []fileapi.CurrentFiles{}
	if s == nil {
		return all
	}
	s.EachProgram(func(path string, p *tree.Program) {
		for _, f := range p.Files {
			all = append(all, fileapi.CurrentFiles{Path: path, Arch: f.Arch, Digest: f.Digest, SHA256: f.SHA256})
		}
		if p.Container == nil {
			return
		}
		for _, f := range p.Container.Folders {
			all = append(all, fileapi.CurrentFiles{Path: path, Arch: f.Arch, Digest: f.Digest, Image: p.Container.Image, ImageInfo: p.Container.Info})
		}
		for _, m := range p.Container.Mounts {
			if m.Host == "" {
				all = append(all, fileapi.CurrentFiles{Path: path, Digest: m.Files.Digest, SHA256: m.Files.SHA256, Mount: m.Path, File: m.File})
			}
		}
		for _, m := range p.Container.FirstContent {
			all = append(all, fileapi.CurrentFiles{
				Path: path, Digest: m.Files.Digest, SHA256: m.Files.SHA256, Mount: m.Path, File: m.File, FirstContent: true,
			})
		}
	})
	return all
}

func (s *Server) getFingerprints(ctx context.Context, in *folderInput) (*huma.StreamResponse, error) {
	return s.bulkAnswer(binaryType, func(w io.Writer) error {
		body, err := s.shipping.Local().Fingerprints(s.shipping.WhileLocalAnswers(ctx), in.folder())
		if err != nil {
			return storeProblem(s.cfg.Self.Name, err)
		}
		defer body.Close()
		_, err = io.Copy(w, body)
		return err
	}), nil
}

// storeForUpload returns the leader's store. For a caller who may download the files of all trees, the store copies a folder
// that another tree has.
func (s *Server) storeForUpload(ctx context.Context) *store.Client {
	if rights, err := s.admission.rightsFromReplica(ctx); err == nil && isClusterAdmin(rights) {
		return s.shipping.Local().ReadingAllTrees()
	}
	return s.shipping.Local()
}

func (s *Server) beginUpload(ctx context.Context, in *beginUploadInput) (*answer[fileapi.MissingBlocks], error) {
	f := plan.Folder{Tree: in.Name, Digest: in.Digest}
	upload, err := s.storeForUpload(ctx).BeginUpload(s.shipping.WhileLocalAnswers(ctx), f, in.Base, io.LimitReader(bulkBodyOf(ctx), folder.MaxManifestBytes+1))
	if err != nil {
		return nil, storeProblem(s.cfg.Self.Name, err)
	}
	return &answer[fileapi.MissingBlocks]{s.replicaIndex(), fileapi.MissingBlocks{Complete: upload.Complete, Blocks: upload.Missing}}, nil
}

func (s *Server) uploadBlocks(ctx context.Context, in *folderInput) (*answer[apitype.Done], error) {
	if err := s.shipping.Local().UploadBlocks(s.shipping.WhileLocalAnswers(ctx), in.folder(), bulkBodyOf(ctx)); err != nil {
		return nil, storeProblem(s.cfg.Self.Name, err)
	}
	return s.doneAnswer("the blocks are stored"), nil
}

func (s *Server) finishUpload(ctx context.Context, in *folderInput) (*answer[apitype.Done], error) {
	if err := s.shipping.Local().FinishUpload(s.shipping.WhileLocalAnswers(ctx), in.folder()); err != nil {
		return nil, storeProblem(s.cfg.Self.Name, err)
	}
	return s.doneAnswer("the folder is complete"), nil
}

func (s *Server) getManifest(ctx context.Context, in *folderInput) (*huma.StreamResponse, error) {
	return s.bulkAnswer(binaryType, func(w io.Writer) error {
		return s.copyFromHolder(ctx, w, in.folder(), func(from *store.Client) (io.ReadCloser, error) {
			return from.EncodedManifest(ctx, in.folder())
		})
	}), nil
}

func (s *Server) readBlocks(ctx context.Context, in *readBlocksInput) (*huma.StreamResponse, error) {
	f := plan.Folder{Tree: in.Name, Digest: in.Digest}
	return s.bulkAnswer(binaryType, func(w io.Writer) error {
		return s.copyFromHolder(ctx, w, f, func(from *store.Client) (io.ReadCloser, error) { return from.Blocks(ctx, f, in.Body.Blocks) })
	}), nil
}

// copyFromHolder copies to w what open returns for the first store that has a folder and answers.
func (s *Server) copyFromHolder(ctx context.Context, w io.Writer, f plan.Folder, open func(*store.Client) (io.ReadCloser, error)) error {
	holders, err := s.shipping.Holders(ctx, f)
	if err != nil {
		return err
	}
	problem := notFound("no reachable node has the folder %s of the tree %q", f.Digest, f.Tree)
	for _, holder := range holders {
		from, err := s.shipping.Client(holder.ID)
		if err != nil {
			continue // it has just left
		}
		defer from.Close()
		body, err := open(from)
		if err == nil {
			defer body.Close()
			_, err = io.Copy(w, body)
			return err
		}
		problem = storeProblem(holder.Name, err)
	}
	return problem
}
