package compat

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/internal/test/compat/frozen"
	"github.com/selfware/selfware/internal/test/lab"
)

// storedCluster is a cluster that a release has left in testdata. The README.md there says how it was made.
type storedCluster struct {
	name string
	// folder is in testdata, and begins with the commit of the release.
	folder string
	// prepare returns the cluster's nodes with empty data dirs. It returns nil if another process has run the test.
	prepare func(*testing.T) *lab.Cluster
	// unpack fills the data dirs and the stores.
	unpack func(stored)
	// trees has the names of the trees, each with its revision.
	trees string
	// holds checks what the data has, and changes none of it.
	holds []func(stored)
	// works changes the cluster, and checks that the data still serves its purpose.
	works []func(stored)
}

type checks = []func(stored)

var storedClusters = []storedCluster{
	{
		name: "window", folder: frozen.Version01, prepare: onLoopback(3), unpack: unpackNodes, trees: "window:1",
		holds: checks{checkRestartWindow, checkAPIIsClosed, checkNewCredential},
		works: checks{checkNewSecret},
	},
	{
		name: "log", folder: frozen.Version02, prepare: withPython, unpack: unpackServices("log.tar.gz"), trees: "shop:1",
		holds: checks{checkServices, checkCredentials("shop/api")},
		works: checks{runReport, checkReportLog},
	},
	{
		name: "snapshot", folder: frozen.Version02, prepare: withPython, unpack: unpackServices("snapshot.tar.gz"), trees: "shop:1",
		holds: checks{checkServices, checkCredentials("shop/api")},
		works: checks{runReport, checkReportLog},
	},
	{
		name: "site", folder: frozen.Version03, prepare: withImage, unpack: unpackNodes, trees: "site:2",
		holds: checks{checkSite},
		works: checks{moveSiteVolumes, checkSiteExports, resumeSiteUpdate},
	},
	{
		name: "shop", folder: frozen.Version04, prepare: withShopAddresses, unpack: unpackShop, trees: "shop:1",
		holds: checks{checkShop, checkACMECertificate, checkMirror},
		works: checks{restoreShopPages},
	},
	{
		name: "blog", folder: frozen.Version05, prepare: withImage, unpack: unpackNodes, trees: "blog:2 jobs:2",
		holds: checks{checkBlog},
		works: checks{rollBackBlog},
	},
	{
		name: "blog", folder: frozen.Version06, prepare: withImage, unpack: unpackNodes, trees: "blog:2 jobs:2",
		holds: checks{checkBlog, checkUploads},
		works: checks{rollBackBlog},
	},
	{
		name: "blog", folder: frozen.Version07, prepare: withImage, unpack: unpackNodes, trees: "blog:2 draft:2 jobs:4",
		holds: checks{checkBlog, checkUploads, checkFirstContent, checkScratchFolder, checkCorrection},
		works: checks{rollBackBlog},
	},
	{
		name: "blog", folder: frozen.Version08, prepare: withImage, unpack: unpackNodes, trees: "blog:2 jobs:2 window:1",
		holds: checks{
			checkBlog, checkUploads, checkFirstContent, checkScratchFile,
			checkRestartWindow, checkCredentials("window/worker"), checkLogin,
		},
		works: checks{rollBackBlog, useUpRestartWindow},
	},
	{
		name: "shop", folder: frozen.Version08 + "/shop", prepare: withShopAddresses, unpack: unpackShop, trees: "shop:1",
		holds: checks{checkShop, checkMirror},
		works: checks{restoreShopPages},
	},
	{
		name: "blog", folder: frozen.Version09, prepare: withImage, unpack: unpackNodes, trees: "blog:2 jobs:2 saas:1 window:1",
		holds: checks{
			checkBlog, checkUploads, checkFirstContent, checkScratchFile,
			checkRestartWindow, checkCredentials("window/worker"), checkLogin, checkTenants, checkStrandedCopy,
		},
		works: checks{rollBackBlog, useUpRestartWindow, importStrandedCopy},
	},
}

// TestStoredDataOpens starts this build on the data dirs and stores of each release. The data is whole after the first
// start, and again after a restart at the newest level, which opens what this build has written.
func TestStoredDataOpens(t *testing.T) {
	forEachStored(t, storedClusters, func(s stored, want storedCluster) {
		want.unpack(s)
		s.startAndCheck(want)
		s.command("upgrade", "--finish", "--yes")
		waitForLevel(s.Cluster, fsm.MaxLevel)
		s.StopAll()
		s.startAndCheck(want)
		s.runChecks(want.works)
	})
}

// storedBackups are the backups of clusters. Their function unpack restores them in a new cluster.
var storedBackups = []storedCluster{
	{
		name: "window", folder: frozen.Version01, prepare: onLoopback(1), unpack: restoreWithoutCode, trees: "window:1",
		holds: checks{checkRestartWindow},
	},
	{
		name: "services", folder: frozen.Version02, prepare: withPython, unpack: restoreBackup("saved.state"), trees: "shop:1",
		holds: checks{checkServices},
		works: checks{runReport},
	},
	{
		name: "site", folder: frozen.Version03, prepare: withImage, unpack: restoreSite, trees: "site:2",
		holds: checks{checkSite},
		works: checks{resumeSiteUpdate},
	},
	{
		name: "shop", folder: frozen.Version04, prepare: withShopAddresses, unpack: restoreShop, trees: "shop:1",
		holds: checks{checkRestoredShop},
	},
	{
		name: "blog", folder: frozen.Version05, prepare: onLoopback(1), unpack: restoreBackup("backup.snap"), trees: "jobs:2",
		works: checks{rollBackJob},
	},
	{
		name: "blog", folder: frozen.Version06, prepare: onLoopback(1), unpack: restoreBackup("backup.snap"), trees: "jobs:2",
		works: checks{rollBackJob},
	},
	{
		name: "blog", folder: frozen.Version07, prepare: onLoopback(1), unpack: restoreBackup("backup.snap"), trees: "jobs:4",
		works: checks{rollBackJob},
	},
	{
		name: "blog", folder: frozen.Version08, prepare: onLoopback(1), unpack: restoreBackup("backup.snap"), trees: "jobs:2 window:1",
		works: checks{rollBackJob},
	},
	{
		name: "shop", folder: frozen.Version08 + "/shop", prepare: withShopAddresses, unpack: restoreShop, trees: "shop:1",
		holds: checks{checkRestoredShop},
	},
	{
		name: "blog", folder: frozen.Version09, prepare: onLoopback(1), unpack: restoreBackup("backup.snap"), trees: "jobs:2 saas:1 window:1",
		holds: checks{checkNames("acme", "bolt")},
		works: checks{rollBackJob},
	},
}

// TestStoredBackupRestores restores the backups of each release in a new cluster.
func TestStoredBackupRestores(t *testing.T) {
	forEachStored(t, storedBackups, func(s stored, want storedCluster) {
		want.unpack(s)
		s.checkWhole(want)
		s.runChecks(want.works)
	})
}

// forEachStored runs a subtest for each row, and fails if a release has no row. The subtests of the last release are named
// "newest" instead of by its commit, so that "make test" can select them.
func forEachStored(t *testing.T, rows []storedCluster, test func(stored, storedCluster)) {
	t.Parallel()
	if have, want := len(frozen.Releases()), release.PreviousLevel+1; have != want {
		t.Fatalf("package frozen lists %d releases, but %d levels are released", have, want)
	}
	for _, commit := range frozen.Releases() {
		own := slices.DeleteFunc(slices.Clone(rows), func(row storedCluster) bool { return !strings.HasPrefix(row.folder, commit) })
		if len(own) == 0 {
			t.Errorf("the release %s has no stored data: write it with the binary of that release, and add it to the table", commit)
		}
		for _, row := range own {
			t.Run(path.Join(strings.Replace(commit, frozen.Newest, "newest", 1), row.name), func(t *testing.T) {
				if c := row.prepare(t); c != nil {
					test(stored{c, row.folder}, row)
				}
			})
		}
	}
}

// startAndCheck starts all nodes. Nobody has to ask for the level of the previous release.
func (s stored) startAndCheck(want storedCluster) {
	s.T.Helper()
	for _, p := range s.Nodes {
		s.Start(p)
	}
	s.Wait("the level of the previous release", func(status apitype.Status) string {
		if status.Cluster.Level < release.PreviousLevel {
			return fmt.Sprintf("the cluster is at level %d", status.Cluster.Level)
		}
		return ""
	})
	s.checkWhole(want)
}

func (s stored) checkWhole(want storedCluster) {
	s.T.Helper()
	var trees []string
	for _, tree := range s.Settled().Trees {
		trees = append(trees, fmt.Sprintf("%s:%d", tree.Name, tree.Revision))
	}
	if got := strings.Join(trees, " "); got != want.trees {
		s.T.Fatalf("the trees and their revisions are %q, want %q", got, want.trees)
	}
	s.runChecks(want.holds)
}

func (s stored) runChecks(all checks) {
	s.T.Helper()
	for _, check := range all {
		check(s)
	}
}
