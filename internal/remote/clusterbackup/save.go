package clusterbackup

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/remote/upload"
	"github.com/selfware/selfware/internal/storage/folder"
)

// batchBlocks is the number of blocks that are downloaded in one request.
const batchBlocks = 1024

// saver writes one backup.
type saver struct {
	out      *recordWriter
	progress func(waitingFor string)
	written  map[folder.Hash]bool
	bytes    int64
}

// Save writes a backup with a sealed snapshot and these folders, which it downloads from the cluster. It returns the
// folders that it left out because no reachable node has them.
func Save(ctx context.Context, cl *client.Client, w io.Writer, sealed []byte, folders []Folder, progress func(waitingFor string)) (missing []Folder, err error) {
	s := &saver{out: newRecordWriter(w), progress: progress, written: make(map[folder.Hash]bool)}
	if err := s.out.writeRecord(recordSnapshot, sealed); err != nil {
		return nil, err
	}
	for _, f := range folders {
		err := s.saveFolder(ctx, upload.Remote{Client: cl, Tree: f.Tree}, f.Digest)
		p, answered := errors.AsType[*apitype.Problem](err)
		switch {
		case answered && p.Code == apitype.CodeNotFound:
			missing = append(missing, f)
		case err != nil:
			return nil, fmt.Errorf("cannot save the files of %s: %v", f.Tree, err)
		}
	}
	return missing, s.out.writeEnd()
}

// saveFolder writes the blocks of a folder and then its manifest. So a backup has no manifest without its blocks.
func (s *saver) saveFolder(ctx context.Context, r upload.Remote, digest string) error {
	var m *folder.Manifest
	err := upload.Retry(ctx, func() (_ bool, err error) {
		m, err = r.Manifest(ctx, digest)
		return false, err
	})
	if err != nil {
		return err
	}
	index := folder.NewIndex(m)
	err = upload.Retry(ctx, func() (bool, error) {
		before := s.bytes
		err := s.saveBlocks(ctx, r, digest, index)
		return s.bytes > before, err
	})
	if err != nil {
		return err
	}
	encoded, err := m.Encode()
	if err != nil {
		return err
	}
	return s.out.writeRecord(recordManifest, append([]byte(r.Tree+"\x00"), encoded...))
}

func (s *saver) saveBlocks(ctx context.Context, r upload.Remote, digest string, index *folder.Index) error {
	for batch := range s.unsavedBlocks(index).Batches(batchBlocks) {
		err := r.ReadBlocks(ctx, digest, index, batch, func(number int, data []byte) error {
			s.written[index.Block(number).Hash] = true
			s.bytes += int64(len(data))
			s.progress(fmt.Sprintf("the files of %s: %s saved so far", r.Tree, textutil.Bytes(s.bytes)))
			return s.out.writeRecord(recordBlock, data)
		})
		if err != nil {
			return err
		}
	}
	if n := s.unsavedBlocks(index).Len(); n > 0 {
		return fmt.Errorf("the cluster did not send %s", textutil.Count(n, "block", "blocks"))
	}
	return nil
}

// unsavedBlocks returns the blocks of a folder that are not in the backup yet.
func (s *saver) unsavedBlocks(index *folder.Index) (set folder.BlockSet) {
	for number := range index.Needed().All() {
		if !s.written[index.Block(number).Hash] {
			set.Add(number)
		}
	}
	return set
}
