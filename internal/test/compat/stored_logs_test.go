package compat

import (
	"path/filepath"
	"testing"

	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/cluster/raftstore"
	"github.com/selfware/selfware/internal/test/compat/frozen"
)

// storedLogs are data dirs in testdata, with the last log entry and the hash of the state after it, as their release
// computes them.
var storedLogs = []struct {
	folder, archive, hash string
	index                 uint64
}{
	{frozen.Version01, "log.tar.gz", "7430afa75851f3925641a1b3f72dc947dd258ed7efec534ac56caef1c0fdb982", 81},
	{frozen.Version01, "snapshot.tar.gz", "3722df17d73d06721830041cc1c525d8ec0f44d95a2cf2d8e8e6374f5c5ec43b", 111},
	{frozen.Version02, "log.tar.gz", "e6816e9cbde01b00507a4096f98b087afae954473b6d27e099212ee6633d29ac", 29},
	{frozen.Version02, "snapshot.tar.gz", "66d6b10131509a5704fe13a7c39cef7f11d25d508674a743895a52bca1c1394f", 50},
	{frozen.Version03, "data.tar.gz", "1036abd36edd5fb91d44f9adcb37a46f43538e60f08ba9ef2a2c2cc64a9fc92d", 44},
	{frozen.Version04, "n1-data.tar.gz", "b06fd457d77a4044c879145096416861c03a2df49c8d61d10659fe71cbdb4fd4", 99},
	{frozen.Version05, "data.tar.gz", "07f04cd5807bbba1458d5954728c6c30769955ea848122db957a96716f26ed6b", 55},
	{frozen.Version06, "data.tar.gz", "6a109112966e89f5d50ce86da26dae5bddb7943b0c50d4a8232256424d748383", 61},
	{frozen.Version07, "data.tar.gz", "28971b20761b96b3efc93af110e0a8ae6796c8cf2f71cd8bd665ec61a8178f7a", 78},
	{frozen.Version08, "data.tar.gz", "c56d597417478d1d059e986c4751d0204c728063e9439059775680fde1e00b27", 87},
	{frozen.Version08, "shop/n1-data.tar.gz", "9eb53df655aa492f58e38e4ba5f5abd2fcddd8074bab024246d3060659c62700", 106},
	{frozen.Version09, "data.tar.gz", "97761ba0148ed5728e1b13a6c56e7ab311a84ff3bcb2189edaaa24349c3d7c1a", 111},
}

// TestStoredLogsReplay: the log in a data dir of a release leads to the same state as it did
// there, also after this build has had the store open.
func TestStoredLogsReplay(t *testing.T) {
	for _, log := range storedLogs {
		dir, archive := t.TempDir(), storedFile(log.folder, log.archive)
		unpackStored(t, archive, dir)
		for _, opening := range []string{"first", "second"} {
			store, err := raftstore.Open(raftstore.Config{Dir: filepath.Join(dir, "raft")})
			if err != nil {
				t.Fatalf("%s, %s opening: %v", archive, opening, err)
			}
			machine, err := cluster.Replay(store)
			if closeErr := store.Close(); err != nil || closeErr != nil {
				t.Fatalf("%s, %s opening: replay: %v; close: %v", archive, opening, err, closeErr)
			}
			if index, hash, err := machine.Hash(); err != nil || index != log.index || hash != log.hash {
				t.Errorf("%s, %s opening: entry %d and state %s (%v), want %d and %s", archive, opening, index, hash, err, log.index, log.hash)
			}
		}
	}
}
