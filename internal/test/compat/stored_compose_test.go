package compat

import (
	"maps"
	"slices"
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/compat/frozen"
	"github.com/selfware/selfware/internal/test/lab"
)

// composeLevels has the level of each release whose stored data has a Compose project.
var composeLevels = map[string]int{frozen.Version05: 4, frozen.Version06: 5, frozen.Version07: 6}

// forEachComposeRelease runs a test for each of these releases. The short form takes only the newest.
func forEachComposeRelease(t *testing.T, test func(t *testing.T, release string)) {
	t.Helper()
	t.Parallel()
	for _, release := range slices.Sorted(maps.Keys(composeLevels)) {
		if whole() || release == frozen.Newest {
			t.Run(release, func(t *testing.T) { test(t, release) })
		}
	}
}

// TestStoredComposeProjectRuns starts this build on a node of a release with a Compose project. Its encrypted values
// reach the containers, and the same project changes nothing, at the old level and at the newest one. A rollback brings
// back the previous values without running the migration again, and the volume's backup can be restored.
func TestStoredComposeProjectRuns(t *testing.T) {
	forEachComposeRelease(t, testStoredComposeProjectRuns)
}

func testStoredComposeProjectRuns(t *testing.T, release string) {
	if !inNamespaces(t, func() build { return prebuiltOrPresent(t) }) {
		return
	}
	c := newClusterForStoredImage(t)
	p := c.Nodes[0]
	unpackStored(t, release, "data.tar.gz", p.Dir)
	unpackStored(t, release, "store.tar.gz", p.Dir+".store")
	c.Start(p)
	checkStoredBlog(c, release, "second-password")
	if level := c.Status().Cluster.Level; level != composeLevels[release] {
		t.Fatalf("the stored cluster is at level %d, want %d", level, composeLevels[release])
	}
	checkJSONFields(c, release)
	checkPlanIsEmpty(c, release, "compose.yaml")

	c.CLI("upgrade", "--finish", "--yes", "--data", p.Dir)
	waitForLevel(c, fsm.MaxLevel)
	checkPlanIsEmpty(c, release, "compose.yaml")
	if release == frozen.Version07 {
		checkStoredCorrection(c)
	}
	c.CLI("rollout", "revert", "blog", "--data", p.Dir)
	waitForEndOfUpdate(c, "blog")
	checkStoredBlog(c, release, "first-password")
	c.CLI("volumes", "restore", "blog/data", "--yes", "--data", p.Dir)
	waitForOutput(c, "blog/db", "first-password\n", "cat /data/migrations")
}

// TestStoredEncryptedValuesRestore restores a backup of a release in a new cluster. The recovery code opens the
// encrypted values of both revisions of a job. The test needs no root.
func TestStoredEncryptedValuesRestore(t *testing.T) {
	forEachComposeRelease(t, testStoredEncryptedValuesRestore)
}

func testStoredEncryptedValuesRestore(t *testing.T, release string) {
	c := lab.StartCluster(t, lab.Config{Bin: prebuiltOrPresent(t).bin, Nodes: 1})
	dir := c.Nodes[0].Dir
	c.CLI("raft", "snapshot", "restore", storedFile(release, "backup.snap"), "--yes",
		"--recovery-code-file", storedFile(release, "recovery-code.txt"), "--data", dir)
	c.Settled()
	checkPassword := func(want string) {
		t.Helper()
		if out := c.CLI("run-job", "jobs/print", "--data", dir); out != want+"\n" {
			t.Errorf("the job printed %q, want %s", out, want)
		}
	}
	checkPassword("second-password")
	checkPlanIsEmpty(c, release, "jobs.yaml")
	c.CLI("rollout", "revert", "jobs", "--data", dir)
	checkPassword("first-password")
}

// checkStoredBlog checks that both servers of compose.yaml have this password, and that no further migration has run.
func checkStoredBlog(c *lab.Cluster, release, password string) {
	c.T.Helper()
	waitForOutput(c, "blog/db", "primary "+password+"\n", "echo $HOSTNAME $PASSWORD")
	served := waitForPage(c, c.Nodes[0].IP+":17343", "blog.test", password+" from-env-file\nfrom-secret\n")
	if err := served.CheckSignatureFrom(readStoredCertificate(c.T, release, "private-ca")); err != nil {
		c.T.Errorf("the certificate of blog.test is not from the stored CA: %v", err)
	}
	waitForOutput(c, "blog/db", "first-password\nsecond-password\n", "cat /data/migrations")
	if release != frozen.Version05 { // version 0.6 mounted the tracked file on top of the volume, and 0.7 copied it
		waitForOutput(c, "blog/web", "tracked\nuploaded\n", "cat /pictures/default.txt /pictures/upload.txt")
	}
	if release == frozen.Version07 {
		waitForOutput(c, "blog/web", "changed\ntracked\n", "cat /pictures/logo.txt /cache/manifest.txt && ls /state.txt/")
	}
}

// checkStoredCorrection checks that the update of compose.draft.yaml is still a halted correction of its first deploy.
func checkStoredCorrection(c *lab.Cluster) {
	c.T.Helper()
	if r := rolloutOf(c.Status(), "draft"); r == nil || r.Status != "halted" || !r.Correction {
		c.T.Errorf("the update of draft is %+v, want a halted correction", r)
	}
	checkPlanIsEmpty(c, frozen.Version07, "compose.draft.yaml")
}
