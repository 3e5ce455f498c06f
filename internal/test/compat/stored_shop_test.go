package compat

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/mirror/drbd"
	"github.com/selfware/selfware/internal/test/compat/frozen"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/loopback"
	"github.com/selfware/selfware/internal/test/need"
)

// TestStoredShopRuns starts this build on three nodes of version 0.4. Their certificates and volumes work at the old level
// and at the newest one, and a backup is restored from its copy on a node. The mirror cannot run without DRBD, and must be
// left as it is. TestMirrorOfVersion04 in internal/test/mirrortest runs it.
func TestStoredShopRuns(t *testing.T) {
	need.Program(t, "restic") // "volumes backups" lists the repository
	if !inNamespaces(t, func() build { return presentBuild(t) }) {
		return
	}
	c := newClusterForStoredShop(t)
	c.Nodes = append(c.Nodes, c.NewNode("n1", 11), c.NewNode("n2", 12))
	edge := c.Nodes[0]
	for _, p := range c.Nodes {
		unpackStored(t, frozen.Version04, p.Name+"-data.tar.gz", p.Dir)
		unpackStored(t, frozen.Version04, p.Name+"-store.tar.gz", p.Dir+".store")
	}
	for _, p := range c.Nodes[1:] { // both had their store at the same path
		c.CLI("join", edge.IP, "--no-run", "--data", p.Dir, "--store", p.Dir+".store")
	}
	sumMirrors := fmt.Sprintf("cksum %s.store/mirrors/*/image %s.store/mirrors/*/image", c.Nodes[1].Dir, c.Nodes[2].Dir)
	mirrors := runShell(t, sumMirrors)
	for _, p := range c.Nodes {
		c.Start(p)
	}
	if level := c.Settled().Cluster.Level; level != 3 {
		t.Fatalf("the stored cluster is at level %d, want 3", level)
	}
	checkStoredVolume(c, "editor", "pages", "second")
	checkStoredCertificates(c, "second")
	checkJSONFields(c, frozen.Version04)

	c.CLI("upgrade", "--finish", "--yes", "--data", edge.Dir)
	waitForLevel(c, fsm.MaxLevel)
	checkPlanIsEmpty(c, frozen.Version04, "shop.yaml")
	checkStoredVolume(c, "notes", "notes", "second")
	c.CLI("volumes", "restore", "shop/pages", "--yes", "--data", edge.Dir)
	checkStoredVolume(c, "editor", "pages", "first")
	checkStoredCertificates(c, "first")
	if now := runShell(t, sumMirrors); now != mirrors {
		t.Errorf("the images of the mirror were\n%sand are\n%s", mirrors, now)
	}
}

// TestStoredShopRestores rebuilds the cluster of version 0.4 on a new node, from its backup, an exported volume and its
// restic repository.
func TestStoredShopRestores(t *testing.T) {
	needWhole(t)
	need.Program(t, "restic")
	if !inNamespaces(t, func() build { return presentBuild(t) }) {
		return
	}
	c := newClusterForStoredShop(t)
	p := c.Nodes[0]
	c.CLI("init", "--no-run", "--data", p.Dir, "--name", p.Name, "--bind", p.IP, "--label", "role=edge")
	c.Start(p)
	c.Settled()
	c.CLI("urls", "set", "--acme", "private", "--data", p.Dir)
	c.CLI("raft", "snapshot", "restore", storedFile(frozen.Version04, "backup.snap"), "--yes",
		"--recovery-code-file", storedFile(frozen.Version04, "recovery-code.txt"), "--data", p.Dir)
	c.Settled()
	c.CLI("volumes", "import", "shop/pages", storedFile(frozen.Version04, "pages.tar"), "--replace", "--data", p.Dir)
	c.CLI("volumes", "restore", "shop/notes", "--yes", "--data", p.Dir)
	checkStoredVolume(c, "editor", "pages", "first")
	checkStoredVolume(c, "notes", "notes", "first")
	checkSameCertificate(c, "own.example.com", "first")
}

// newClusterForStoredShop gives the test's namespaces the addresses and the repository of the stored cluster, and hides
// DRBD, which belongs to the whole machine. It returns a cluster with the node "outside", which has not started.
func newClusterForStoredShop(t *testing.T) *lab.Cluster {
	t.Helper()
	need.Program(t, "busybox")
	if _, err := os.Stat("/srv"); err != nil || strings.HasPrefix(lab.Root(), "/srv/") {
		t.Skip("needs a folder /srv that it can cover with a mount")
	}
	runShell(t, `for host in 1 11 12; do ip address add 10.9.0.$host/32 dev lo; done
		for dir in /srv /lib/drbd; do [ ! -d $dir ] || mount -t tmpfs tmpfs $dir; done`)
	if drbd.IsInstalled() {
		t.Skip("needs a machine that has DRBD's programs only in /lib/drbd")
	}
	unpackStored(t, frozen.Version04, "repository.tar.gz", "/srv/repository")
	c := lab.NewCluster(t, lab.Config{Bin: presentBuild(t).bin, Block: loopback.ReserveFixed(t, "10.9.0.")})
	c.Nodes = []*lab.Node{c.NewNode("outside", 1)}
	return c
}

func runShell(t *testing.T, script string) string {
	t.Helper()
	out, err := exec.Command("sh", "-ec", script).CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", script, err, out)
	}
	return string(out)
}

// checkStoredVolume checks that a child can read and write its volume, and finds this word in it.
func checkStoredVolume(c *lab.Cluster, child, volume, word string) {
	c.T.Helper()
	script := "cd $VOLUME_" + strings.ToUpper(volume) + " && id -u && cat word link && mkdir sub/new && rmdir sub/new"
	waitForOutput(c, "shop/"+child, fmt.Sprintf("65534\n%s\n%s\n", word, volume), script)
}

// checkStoredCertificates checks that each URL serves this word from the shared volume, with its stored certificate.
func checkStoredCertificates(c *lab.Cluster, word string) {
	c.T.Helper()
	checkSameCertificate(c, "acme.example.com", word)
	checkSameCertificate(c, "own.example.com", word)
	// This certificate lasts only 90 days, so it may have been renewed, but only by the stored CA.
	served := waitForPage(c, c.Nodes[0].IP+":443", "private.test", word+"\n")
	if err := served.CheckSignatureFrom(readStoredCertificate(c.T, frozen.Version04, "private-ca")); err != nil {
		c.T.Errorf("the certificate of private.test is not from the stored CA: %v", err)
	}
}

func checkSameCertificate(c *lab.Cluster, host, word string) {
	c.T.Helper()
	if served := waitForPage(c, c.Nodes[0].IP+":443", host, word+"\n"); !served.Equal(readStoredCertificate(c.T, frozen.Version04, host)) {
		c.T.Errorf("%s has another certificate than under version 0.4, from %s", host, served.Issuer)
	}
}

func readStoredCertificate(t *testing.T, release, name string) *x509.Certificate {
	t.Helper()
	block, _ := pem.Decode(readStored(t, release, name+".pem"))
	certificate, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		t.Fatal(err)
	}
	return certificate
}
