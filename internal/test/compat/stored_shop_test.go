package compat

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/storage/mirror/drbd"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/loopback"
	"github.com/selfware/selfware/internal/test/need"
)

// This file checks the clusters that versions 0.4 and 0.8 have run in the lab of internal/test/mirrortest. They have
// certificates, a shared volume, backups on nodes and in a restic repository, and a mirror.

// withShopAddresses gives the test's namespaces the addresses of that lab and a place for the repository. It hides DRBD,
// which belongs to the whole machine. The cluster has only the node "outside".
func withShopAddresses(t *testing.T) *lab.Cluster {
	need.Program(t, "restic", "busybox")
	if _, err := os.Stat("/srv"); err != nil || strings.HasPrefix(lab.Root(), "/srv/") {
		t.Skip("needs a folder /srv that it can cover with a mount")
	}
	if !inNamespaces(t, func() build { return prebuiltOrPresent(t) }) {
		return nil
	}
	runShell(t, `for host in 1 11 12; do ip address add 10.9.0.$host/32 dev lo; done
		for dir in /srv /lib/drbd; do [ ! -d $dir ] || mount -t tmpfs tmpfs $dir; done`)
	if drbd.IsInstalled() {
		t.Skip("needs a machine that has DRBD's programs only in /lib/drbd")
	}
	c := lab.NewCluster(t, lab.Config{Bin: prebuiltOrPresent(t).bin, Block: loopback.ReserveFixed(t, "10.9.0.")})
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

func unpackShop(s stored) {
	unpackStored(s.T, s.file("repository.tar.gz"), "/srv/repository")
	s.Nodes = append(s.Nodes, s.NewNode("n1", 11), s.NewNode("n2", 12))
	unpackNodes(s)
	for _, p := range s.Nodes[1:] { // both had their store at the same path
		s.CLI("join", s.Nodes[0].IP, "--no-run", "--data", p.Dir, "--store", p.Dir+".store")
	}
}

// restoreShop rebuilds the cluster on a new node, from its backup, an exported volume and its restic repository.
func restoreShop(s stored) {
	unpackStored(s.T, s.file("repository.tar.gz"), "/srv/repository")
	p := s.Nodes[0]
	s.command("init", "--no-run", "--name", p.Name, "--bind", p.IP, "--label", "role=edge", "--profile", "lan")
	s.Start(p)
	s.Settled()
	s.command("urls", "set", "--acme", "private")
	s.restoreWithCode("backup.snap")
	s.command("volumes", "import", "shop/pages", s.file("pages.tar"), "--replace")
	s.command("volumes", "restore", "shop/notes", "--yes")
}

func checkShop(s stored) {
	s.checkShopVolume("editor", "pages", "second")
	s.checkShopVolume("notes", "notes", "second")
	s.checkSameCertificate("own.example.com", "second")
	s.checkPrivateCA("443", "private.test", "second\n")
	s.checkPlanIsEmpty("shop.yaml")
}

func checkACMECertificate(s stored) { s.checkSameCertificate("acme.example.com", "second") }

func checkRestoredShop(s stored) {
	s.checkShopVolume("editor", "pages", "first")
	s.checkShopVolume("notes", "notes", "first")
	s.checkSameCertificate("own.example.com", "first")
}

// restoreShopPages restores a volume from the copy that another node has.
func restoreShopPages(s stored) {
	s.command("volumes", "restore", "shop/pages", "--yes")
	s.checkShopVolume("editor", "pages", "first")
	s.checkSameCertificate("own.example.com", "first")
}

// checkMirror checks that the cluster knows both nodes of the mirror. The mirror cannot run without DRBD, so its images must
// be left as they are. TestStoredMirror in internal/test/mirrortest runs it.
func checkMirror(s stored) {
	var volumes []apitype.Volume
	out := s.command("volumes", "--json")
	if err := json.Unmarshal([]byte(out), &volumes); err != nil {
		s.T.Fatal(err)
	}
	isOnBothNodes := func(v apitype.Volume) bool {
		return v.Name == "shop/db" && v.Mirror != nil && slices.Contains([]string{"n1 n2", "n2 n1"}, v.Node+" "+v.Mirror.Standby)
	}
	if !slices.ContainsFunc(volumes, isOnBothNodes) {
		s.T.Errorf("shop/db is not a mirror on n1 and n2:\n%s", out)
	}
	for _, p := range s.Nodes[1:] {
		const compare = "tar xzOf '%s' --wildcards './mirrors/*/image' | cmp - '%s.store'/mirrors/*/image"
		runShell(s.T, fmt.Sprintf(compare, s.file(p.Name+"-store.tar.gz"), p.Dir))
	}
}

// checkShopVolume checks that a child can read and write its volume, and finds this word in it.
func (s stored) checkShopVolume(child, volume, word string) {
	s.T.Helper()
	script := "cd $VOLUME_" + strings.ToUpper(volume) + " && id -u && cat word link && mkdir sub/new && rmdir sub/new"
	waitForOutput(s.Cluster, "shop/"+child, fmt.Sprintf("65534\n%s\n%s\n", word, volume), script)
}

// checkSameCertificate checks that a URL serves this word from the shared volume, with its stored certificate.
func (s stored) checkSameCertificate(host, word string) {
	s.T.Helper()
	if served := waitForPage(s.Cluster, s.Nodes[0].IP+":443", host, word+"\n"); !served.Equal(s.readCertificate(host)) {
		s.T.Errorf("%s has another certificate than the stored one, from %s", host, served.Issuer)
	}
}
