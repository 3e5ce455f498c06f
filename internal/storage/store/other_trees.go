package store

import (
	"context"
	"net/http"

	"github.com/selfware/selfware/internal/wire/plan"
)

// This file saves the upload of a folder that another tree has, such as the image of production for a staging tree. The answer
// reveals that the folder exists, and the new tree gets its content. So the user must be allowed to read the files of all trees.

// allTreesParameter is in the query of a request from a client of ReadingAllTrees.
const allTreesParameter = "all-trees"

// ReadingAllTrees returns a client whose uploads and previews also use the folders of other trees. It shares the connections of c.
func (c *Client) ReadingAllTrees() *Client {
	wider := *c
	wider.readsAllTrees = true
	return &wider
}

func (c *Client) uploadPath(route string, f plan.Folder) string {
	if c.readsAllTrees {
		return folderPath(route, f) + "&" + allTreesParameter
	}
	return folderPath(route, f)
}

// findInOtherTrees returns the intact folders of other trees that have the same digest, if the request may use them.
func (s *Store) findInOtherTrees(r *http.Request, id plan.Folder) []*folderState {
	if !r.URL.Query().Has(allTreesParameter) {
		return nil
	}
	return s.selectFolders(func(f *folderState) bool { return f.id.Digest == id.Digest && f.id.Tree != id.Tree && f.isIntact() })
}

// copyFromOtherTrees gives a build its missing blocks from these folders. It makes no links, so the trees stay independent.
func (s *Store) copyFromOtherTrees(ctx context.Context, f *folderState, b *build, others []*folderState) error {
	if len(others) == 0 {
		return nil
	}
	if err := f.gate.enter(ctx); err != nil {
		return err
	}
	defer f.gate.leave()
	for _, other := range others {
		if !s.matchesNow(f, func(f *folderState) bool { return f.build == b }) || b.writer.MissingBytes() == 0 {
			break
		}
		if err := s.readRelated(other, func(source readableFolder) error { return s.copyBlocks(ctx, b, other, source) }); err != nil {
			return err
		}
		s.recordProgress(f, b)
	}
	return nil
}
