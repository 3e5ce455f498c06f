package compat

import (
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/loopback"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/spec"
)

// storedPrefix begins the addresses of the nodes in the stored data, and of their ports.
const storedPrefix = "127.0.173."

// stored is a cluster of this build that has the data of a folder in testdata.
type stored struct {
	*lab.Cluster
	folder string
}

// onLoopback prepares nodes that need no root.
func onLoopback(nodes int) func(*testing.T) *lab.Cluster {
	return func(t *testing.T) *lab.Cluster {
		return lab.NewCluster(t, lab.Config{Bin: prebuiltOrPresent(t).bin, Block: loopback.ReserveFixed(t, storedPrefix), Nodes: nodes})
	}
}

func withPython(t *testing.T) *lab.Cluster {
	need.Program(t, "python3")
	return onLoopback(1)(t)
}

// withImage prepares a node for the stored image, which has no program and mounts the machine's busybox.
func withImage(t *testing.T) *lab.Cluster {
	if runtime.GOARCH != "amd64" {
		t.Skip("needs amd64")
	}
	if !inNamespaces(t, func() build { return prebuiltOrPresent(t) }) {
		return nil
	}
	imagetest.Tiny(t, imagetest.Options{}) // skips unless busybox is linked statically
	return onLoopback(1)(t)
}

// storedFile returns the path of a file that a release has written.
func storedFile(folder, name string) string {
	return filepath.Join(lab.Root(), "internal", "test", "compat", "testdata", folder, name)
}

func unpackStored(t *testing.T, archive, dir string) {
	t.Helper()
	need.Program(t, "tar", "gzip")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command("tar", "xzf", archive, "-C", dir).CombinedOutput(); err != nil {
		t.Fatalf("cannot unpack %s: %v\n%s", archive, err, out)
	}
}

// unpackNodes unpacks the data dir of each node, and its store if it had one. If there are several nodes, the names of the
// archives begin with their names.
func unpackNodes(s stored) {
	for _, p := range s.Nodes {
		prefix := ""
		if len(s.Nodes) > 1 {
			prefix = p.Name + "-"
		}
		unpackStored(s.T, s.file(prefix+"data.tar.gz"), p.Dir)
		store := s.file(prefix + "store.tar.gz")
		if _, err := os.Stat(store); err == nil {
			unpackStored(s.T, store, p.Dir+".store")
		}
	}
}

// restoreBackup forms a new cluster, and restores a backup in it.
func restoreBackup(name string) func(stored) {
	return func(s stored) {
		s.Form(1)
		s.restoreWithCode(name)
	}
}

// restoreWithoutCode is restoreBackup for version 0.1, which had neither secrets nor recovery codes.
func restoreWithoutCode(s stored) {
	s.Form(1)
	s.command("raft", "snapshot", "restore", s.file("backup.snap"), "--yes")
}

func (s stored) restoreWithCode(name string) {
	s.T.Helper()
	s.command("raft", "snapshot", "restore", s.file(name), "--yes", "--recovery-code-file", s.file("recovery-code.txt"))
	s.Settled()
}

// command runs a command on the first node, and returns its output.
func (s stored) command(args ...string) string {
	s.T.Helper()
	return s.CLI(append(args, "--data", s.Nodes[0].Dir)...)
}

func (s stored) file(name string) string { return storedFile(s.folder, name) }

func (s stored) readFile(name string) []byte {
	s.T.Helper()
	data, err := os.ReadFile(s.file(name))
	if err != nil {
		s.T.Fatal(err)
	}
	return data
}

func (s stored) readCertificate(name string) *x509.Certificate {
	s.T.Helper()
	block, _ := pem.Decode(s.readFile(name + ".pem"))
	certificate, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		s.T.Fatal(err)
	}
	return certificate
}

// checkPrivateCA waits for a page, and checks who signed its certificate. That certificate lasts only 90 days, so it may
// have been renewed, but only by the stored CA.
func (s stored) checkPrivateCA(port, host, page string) {
	s.T.Helper()
	served := waitForPage(s.Cluster, s.Nodes[0].IP+":"+port, host, page)
	if err := served.CheckSignatureFrom(s.readCertificate("private-ca")); err != nil {
		s.T.Errorf("the certificate of %s is not from the stored CA: %v", host, err)
	}
}

// checkPlanIsEmpty checks that a file which the release has applied would change only defaults if it were applied again, and
// would restart nothing except to move a tmpfs into memory.
func (s stored) checkPlanIsEmpty(file string) {
	s.T.Helper()
	var plan apitype.Plan
	out := s.command("plan", s.file(file), "--json")
	err := json.Unmarshal([]byte(out), &plan)
	hasEarlierDefaults := strings.Contains(out, `"earlier"`)
	plan.Changes = slices.DeleteFunc(plan.Changes, func(c spec.Change) bool {
		restartsNothing := c.Effect == spec.NoRestart || c.Effect == spec.NextRun
		return movesOnlyTmpfs(c) || restartsNothing && (hasEarlierDefaults || !slices.ContainsFunc(c.Fields, keepsItsDefault))
	})
	if err != nil || plan.New || len(plan.Changes) > 0 {
		s.T.Errorf("the same file would change the stored tree (%v):\n%s", err, out)
	}
}

// keepsItsDefault reports whether the changelog lists no new default for a key.
func keepsItsDefault(f spec.FieldChange) bool {
	return f.Name != "on_exhausted" && f.Name != "exclusive"
}

// movesOnlyTmpfs reports whether the only reason to restart a child is that a scratch folder moves into memory. That restart
// also brings the first content that has waited for one.
func movesOnlyTmpfs(c spec.Change) bool {
	fields := slices.DeleteFunc(slices.Clone(c.Fields), func(f spec.FieldChange) bool { return !keepsItsDefault(f) || f.Name == "first_content" })
	return len(fields) == 1 && fields[0].Name == "scratch" && strings.Contains(fields[0].New, "in_memory")
}
