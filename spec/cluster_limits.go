package spec

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/fxamacker/cbor/v2"

	"github.com/selfware/selfware/tree"
)

// This file checks the limits of a cluster that a tree can exceed all by itself.

const (
	// maxStoredBytes limits a tree as it is encoded in the raft log. A log entry has room for this and for
	// the rest of the request.
	maxStoredBytes = 4 << 20
	// maxEntryBytes is the size limit of a log entry in package cluster.
	maxEntryBytes = maxStoredBytes + 16<<10
	// maxClusterVolumes and maxClusterSecrets are fsm.MaxVolumes and fsm.MaxSecrets.
	maxClusterVolumes = 20_000
	maxClusterSecrets = 1000
)

var tooLargeMessage = fmt.Sprintf("the tree is too large: with all defaults filled in, a cluster would store more than %d bytes (4 MiB) for it", maxStoredBytes)

const tooLargeHint = "split it into several trees, or use replicas for children that are alike"

// clusterUsage adds up what the children that have been read so far need from a cluster.
type clusterUsage struct {
	clusterLimits
	bytes   int // a lower bound, since the checks of the whole tree still fill in some fields
	volumes int
	secrets map[string]bool

	sharedVolumes []string // the names that volumes includes
}

// clusterLimits says which trees are refused.
type clusterLimits struct {
	maxBytes       int
	checksOnlySize bool // volumes, secrets and what an upload adds are left to the cluster
}

var (
	validateLimits = clusterLimits{maxBytes: maxStoredBytes}
	requestLimits  = clusterLimits{maxBytes: maxEntryBytes, checksOnlySize: true}
)

func newClusterUsage(limits clusterLimits) *clusterUsage {
	return &clusterUsage{clusterLimits: limits, secrets: make(map[string]bool)}
}

// addChild adds a child without the children below it. It stops the reader at the first child that exceeds a
// limit, so that the rest of a large file takes no time and no memory.
func (u *clusterUsage) addChild(r *reader, d *draft) {
	alone := *d
	alone.children, alone.spec.Placement.ApartFrom = nil, nil // apart_from may still have duplicates
	child := alone.toSpec()
	if !u.checksOnlySize {
		child = withExampleDigests([]tree.ChildSpec{child}, new(bool))[0]
	}
	u.bytes += encodedSize(&child)
	if child.Program != nil {
		instances := max(1, child.Replicas)
		if child.Pool != nil {
			instances = child.Pool.Size
		}
		for _, v := range child.Program.Volumes {
			if !v.Shared {
				u.volumes += instances
			} else if !slices.Contains(u.sharedVolumes, v.Name) {
				u.volumes, u.sharedVolumes = u.volumes+1, append(u.sharedVolumes, v.Name)
			}
		}
		for _, name := range child.Program.UsesSecrets() {
			if !tree.IsEncryptedName(name) {
				u.secrets[name] = true
			}
		}
	}
	switch {
	case u.bytes > u.maxBytes:
		r.addError(d.node, tooLargeHint, "%s", tooLargeMessage)
	case u.checksOnlySize:
		return
	case u.volumes > maxClusterVolumes:
		r.addError(d.nodeFor("volumes"), "each instance has its own volumes, so use fewer of either",
			"the tree needs more than the %d volumes that a cluster can have", maxClusterVolumes)
	case len(u.secrets) > maxClusterSecrets:
		r.addError(d.node, "keep several values in one secret", "the tree uses more than the %d secrets that a cluster can have", maxClusterSecrets)
	default:
		return
	}
	r.stopped = true
}

// encodedSize returns the number of bytes that a tree or a child takes in the raft log.
func encodedSize[T tree.Spec | tree.ChildSpec](v *T) int {
	data, err := cbor.Marshal(v)
	if err != nil {
		panic(err) // both types have only fields that can be encoded
	}
	return len(data)
}

// isTooLargeToApply reports whether a complete tree exceeds maxStoredBytes.
func isTooLargeToApply(s tree.Spec) bool {
	hasFiles := false
	s.Children = withExampleDigests(s.Children, &hasFiles)
	size := encodedSize(&s)
	if !hasFiles || size <= maxStoredBytes/16 { // no tree grows by more than this factor as a text
		return size > maxStoredBytes
	}
	// After the upload, apply formats the tree again with its digests, and may send that text in JSON.
	asJSON, _ := json.Marshal(string(Format(s)))
	return max(size, len(asJSON)) > maxStoredBytes
}

// withExampleDigests returns a copy of children in which all files have a digest, as they do after the upload.
func withExampleDigests(children []tree.ChildSpec, hasFiles *bool) []tree.ChildSpec {
	children = slices.Clone(children)
	for i := range children {
		c := &children[i]
		c.Children = withExampleDigests(c.Children, hasFiles)
		if c.Program == nil || len(c.Program.Files) == 0 && c.Program.Container == nil {
			continue
		}
		*hasFiles = true
		c.Program = new(*c.Program)
		c.Program.Files = slices.Clone(c.Program.Files)
		for j := range c.Program.Files {
			c.Program.Files[j].Digest = exampleDigest
		}
		if c.Program.Container != nil {
			addLargestUpload(c.Program)
		}
	}
	return children
}

// withLargestSources returns a copy of mounts with the most that apply can add to each.
func withLargestSources(mounts []tree.Mount) []tree.Mount {
	mounts = slices.Clone(mounts)
	for i, m := range mounts {
		if m.Host == "" && m.Files.Digest == "" {
			mounts[i].Files.Digest, mounts[i].File = exampleDigest, longestFileName
		}
	}
	return mounts
}

// addLargestUpload gives a program with an image the most that apply can add: a digest for every architecture and
// every mount, and all ports that a program can have. It changes nothing that p shares with another program.
func addLargestUpload(p *tree.Program) {
	c := new(*p.Container)
	p.Container, p.Ports = c, slices.Clip(p.Ports)
	if len(c.Folders) == 0 {
		for _, arch := range architectures {
			c.Folders = append(slices.Clip(c.Folders), tree.Files{Arch: arch, Digest: exampleDigest})
		}
	}
	c.Mounts, c.FirstContent = withLargestSources(c.Mounts), withLargestSources(c.FirstContent)
	for c.Expose && len(p.Ports) < tree.MaxPorts {
		p.Ports = append(p.Ports, tree.Port{Name: strings.Repeat("x", 32), IP: "127.255.255.254", At: tree.MaxPort, Inside: tree.MaxPort, Protocol: tree.ProtocolBoth})
	}
}

var longestFileName = strings.Repeat("x", 255)
