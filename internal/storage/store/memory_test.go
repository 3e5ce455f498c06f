package store

import (
	"context"
	"encoding/binary"
	"io"
	"runtime"
	"testing"

	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/wire/plan"
)

// TestContentIsStreamed counts all allocations, which is stricter than the peak and does not depend on the collector.
func TestContentIsStreamed(t *testing.T) {
	inCluster(t, "n1 n2", func(t *testing.T, _ *testCluster, n []*testNode) {
		blocks := need.Size(512, 32768)
		data := make([]byte, block)
		blockAt := func(number int) []byte {
			binary.BigEndian.PutUint32(data, uint32(number+1))
			return data
		}
		file := folder.Entry{Path: "data", Kind: folder.File, Mode: folder.ModeReadOnly, Size: int64(blocks) * block}
		for number := range blocks {
			file.Blocks = append(file.Blocks, folder.HashBlock(blockAt(number)))
		}
		m := &folder.Manifest{Entries: []folder.Entry{{Path: ".", Kind: folder.Dir, Mode: folder.ModeExecutable}, file}}
		encoded, err := m.Encode()
		check(t, err)
		f := &testFolder{t: t, id: plan.Folder{Tree: "shop", Digest: m.Digest()}, encoded: encoded}

		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, err = n[0].begin(f)
		check(t, err)
		body, feed := io.Pipe()
		go func() {
			encoder := folder.NewEncoder(feed, folder.Smallest)
			for number := range blocks {
				_ = encoder.Write(number, blockAt(number))
			}
			feed.CloseWithError(encoder.Close())
		}()
		check(t, n[0].client.UploadBlocks(context.Background(), f.id, body))
		check(t, n[0].client.FinishUpload(t.Context(), f.id))
		n[1].follow(f.from(n[0]))
		runtime.ReadMemStats(&after)
		allocated, limit := after.TotalAlloc-before.TotalAlloc, need.Size[uint64](8<<20, 128<<20)
		t.Logf("two stores allocated %d MiB for %d MiB of files", allocated>>20, blocks*block>>20)
		if allocated > limit {
			t.Errorf("that is more than %d MiB", limit>>20)
		}
		n[1].wantHave(f)
	})
}
