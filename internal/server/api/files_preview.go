package api

import (
	"bytes"
	"context"
	"io"
	"slices"

	"github.com/selfware/selfware/internal/storage/fileapi"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/storage/store"
	"github.com/selfware/selfware/internal/wire/plan"
)

// maxPreviews is how many previews of uploads run at once. Each holds two manifests in memory.
const maxPreviews = 2

type previewInput struct {
	Name    string `path:"name" maxLength:"64" doc:"Name of the tree"`
	Digest  string `path:"digest" pattern:"^sha256:[0-9a-f]{64}$" doc:"Digest of the folder"`
	Against string `query:"against" pattern:"^sha256:[0-9a-f]{64}$" doc:"Digest of a folder of this tree to compare with. Without it, all files count as added"`

	IgnoreRoom bool `query:"ignore_room" doc:"Answer even if the folder does not fit now"`
}

func (in *previewInput) treeOfFiles() string { return in.Name }

func (s *Server) previewUpload(ctx context.Context, in *previewInput) (*answer[fileapi.FilesPreview], error) {
	release, err := acquireSlot(ctx, s.capacity.previews)
	if err != nil {
		return nil, err
	}
	defer release()
	encoded, err := io.ReadAll(io.LimitReader(bulkBodyOf(ctx), folder.MaxManifestBytes+1))
	if err != nil {
		return nil, badRequest("cannot read the request body: %v", err)
	}
	local := s.storeForUpload(ctx)
	askStore := local.PreviewUpload
	if in.IgnoreRoom {
		askStore = local.PreviewBlocks
	}
	upload, err := askStore(s.shipping.WhileLocalAnswers(ctx), plan.Folder{Tree: in.Name, Digest: in.Digest}, bytes.NewReader(encoded))
	if err != nil {
		return nil, storeProblem(s.cfg.Self.Name, err)
	}
	after, err := folder.Decode(encoded)
	if err != nil {
		return nil, badRequest("%v", err)
	}
	var before *folder.Manifest
	if in.Against != "" {
		before, err = s.loadManifest(ctx, plan.Folder{Tree: in.Name, Digest: in.Against})
	}
	if err != nil {
		return nil, err
	}
	preview := compareFolders(before, after)
	preview.Bytes = upload.MissingBytes
	return &answer[fileapi.FilesPreview]{s.replicaIndex(), preview}, nil
}

func (s *Server) loadManifest(ctx context.Context, f plan.Folder) (*folder.Manifest, error) {
	var encoded bytes.Buffer
	err := s.copyFromHolder(ctx, &encoded, f, func(from *store.Client) (io.ReadCloser, error) {
		body, err := from.EncodedManifest(ctx, f)
		return limitedBody{io.LimitReader(body, folder.MaxManifestBytes+1), body}, err
	})
	if err != nil {
		return nil, err
	}
	return folder.Decode(encoded.Bytes())
}

// limitedBody is the beginning of the body of an answer.
type limitedBody struct {
	io.Reader
	io.Closer
}

// compareFolders counts and lists the files and links that differ. before may be nil.
func compareFolders(before, after *folder.Manifest) fileapi.FilesPreview {
	diff := folder.Diff(before, after)
	paths := slices.Concat(diff.Added, diff.Changed, diff.Removed)
	slices.SortFunc(paths, folder.ComparePaths)
	p := fileapi.FilesPreview{Changes: []fileapi.FileChange{}}
	listed := make(map[string]int) // by kind, so that many new files do not hide a changed one
	for _, path := range paths {
		change := fileapi.FileChange{Path: path}
		// A file may have replaced a folder, or a folder a file.
		switch was, is := hasFileOrLink(before, path), hasFileOrLink(after, path); {
		case was && is:
			change.Kind = "change"
			p.Changed++
		case is:
			change.Kind = "add"
			p.Added++
		case was:
			change.Kind = "remove"
			p.Removed++
		default:
			continue
		}
		if listed[change.Kind] < fileapi.MaxListedChanges {
			p.Changes = append(p.Changes, change)
			listed[change.Kind]++
		}
	}
	return p
}

// hasFileOrLink reports whether a manifest, which may be nil, has an entry with this path that is not a folder.
func hasFileOrLink(m *folder.Manifest, path string) bool {
	if m == nil {
		return false
	}
	i, found := m.Find(path)
	return found && m.Entries[i].Kind != folder.Dir
}
