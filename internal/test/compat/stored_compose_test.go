package compat

import (
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/compat/frozen"
	"github.com/selfware/selfware/internal/test/lab"
)

// TestStoredComposeProjectRuns starts this build on a node of version 0.5 with a Compose project. Its encrypted values
// reach the containers, and the same project changes nothing, at the old level and at the newest one. A rollback brings
// back the previous values without running the migration again, and the volume's backup can be restored.
func TestStoredComposeProjectRuns(t *testing.T) {
	if !inNamespaces(t, func() build { return prebuiltOrPresent(t) }) {
		return
	}
	c := newClusterForStoredImage(t)
	p := c.Nodes[0]
	unpackStored(t, frozen.Version05, "data.tar.gz", p.Dir)
	unpackStored(t, frozen.Version05, "store.tar.gz", p.Dir+".store")
	c.Start(p)
	checkStoredBlog(c, "second-password")
	if level := c.Status().Cluster.Level; level != 4 {
		t.Fatalf("the stored cluster is at level %d, want 4", level)
	}
	checkJSONFields(c, frozen.Version05)
	checkPlanIsEmpty(c, frozen.Version05, "compose.yaml")

	c.CLI("upgrade", "--finish", "--yes", "--data", p.Dir)
	waitForLevel(c, fsm.MaxLevel)
	checkPlanIsEmpty(c, frozen.Version05, "compose.yaml")
	c.CLI("rollout", "revert", "blog", "--data", p.Dir)
	waitForEndOfUpdate(c, "blog")
	checkStoredBlog(c, "first-password")
	c.CLI("volumes", "restore", "blog/data", "--yes", "--data", p.Dir)
	waitForOutput(c, "blog/db", "first-password\n", "cat /data/migrations")
}

// TestStoredEncryptedValuesRestore restores a backup of version 0.5 in a new cluster. The recovery code opens the encrypted
// values of both revisions of a job. The test needs no root.
func TestStoredEncryptedValuesRestore(t *testing.T) {
	c := lab.StartCluster(t, lab.Config{Bin: prebuiltOrPresent(t).bin, Nodes: 1})
	dir := c.Nodes[0].Dir
	c.CLI("raft", "snapshot", "restore", storedFile(frozen.Version05, "backup.snap"), "--yes",
		"--recovery-code-file", storedFile(frozen.Version05, "recovery-code.txt"), "--data", dir)
	c.Settled()
	checkPassword := func(want string) {
		t.Helper()
		if out := c.CLI("run-job", "jobs/print", "--data", dir); out != want+"\n" {
			t.Errorf("the job printed %q, want %s", out, want)
		}
	}
	checkPassword("second-password")
	checkPlanIsEmpty(c, frozen.Version05, "jobs.yaml")
	c.CLI("rollout", "revert", "jobs", "--data", dir)
	checkPassword("first-password")
}

// checkStoredBlog checks that both servers of compose.yaml have this password, and that no further migration has run.
func checkStoredBlog(c *lab.Cluster, password string) {
	c.T.Helper()
	waitForOutput(c, "blog/db", "primary "+password+"\n", "echo $HOSTNAME $PASSWORD")
	served := waitForPage(c, c.Nodes[0].IP+":17343", "blog.test", password+" from-env-file\nfrom-secret\n")
	if err := served.CheckSignatureFrom(readStoredCertificate(c.T, frozen.Version05, "private-ca")); err != nil {
		c.T.Errorf("the certificate of blog.test is not from the stored CA: %v", err)
	}
	waitForOutput(c, "blog/db", "first-password\nsecond-password\n", "cat /data/migrations")
}
