package fields

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file limits how much of the cluster's counted resources a scoped caller can take for its tree. A change is
// refused if it leaves the tree above a share and with more than before. So a tree that an administrator has made
// larger can still be updated.

// The shares of one tree.
const (
	// maxScopedWorkers bounds how long a tree in which everything crashes can delay the restarts of other
	// trees. The cluster restarts 500 children a second.
	maxScopedWorkers = 500
	// maxScopedChildren also counts supervisors, and a worker with each_node on every node.
	maxScopedChildren = 20_000
	// maxScopedLeaving bounds the removed children that have not stopped yet. They still count on their nodes.
	maxScopedLeaving = 2_000
	// maxScopedProgramBytes leaves most of the 64 MiB that the orders of one node may have to other trees.
	maxScopedProgramBytes = 16 << 20
	// maxScopedAddresses leaves most of the cluster's tree.MaxAddresses to other trees.
	maxScopedAddresses   = 256
	maxScopedVolumes     = 100
	maxScopedLeftBackups = 100
	maxScopedSecrets     = 100
	maxScopedSecretBytes = 1 << 20
	// volumesPerName is added to maxScopedVolumes for each name that a pool with volumes may have. Only an administrator of
	// the cluster can allow more than maxScopedWorkers names.
	volumesPerName = 2
)

// Holdings is what one tree has in the cluster. The tree itself need not exist.
type Holdings struct {
	// File is the current tree file, and Rollback is the file that a failed update would restore. Both may be nil.
	File, Rollback *tree.Spec
	Scaled         []tree.Scaled
	// Names has the names in each named pool, by path. A change of names needs them only during an update.
	Names map[string][]string
	// Leaving is the number of removed children that have not stopped yet.
	Leaving int
	// Nodes are the nodes of the cluster, for each_node.
	Nodes []tree.Member
	// Volumes are the full names of the volumes that exist, are being created, or that a worker needs. Those that Existing
	// counts may be left out.
	Volumes  []string
	Existing ExistingVolumes
	// BackedUp are the volumes that have a backup on a node. LeftBackups counts the backups whose volumes no longer exist.
	BackedUp    []string
	LeftBackups int
	// Secrets has the size of each secret's value, by name.
	Secrets map[string]int
}

// ExistingVolumes describes the volumes of a tree without listing them, since there may be thousands. The zero value has none.
type ExistingVolumes struct {
	Count int
	Has   func(name string) bool
}

// countWith returns the number of the existing volumes and the given volumes together.
func (e ExistingVolumes) countWith(names map[string]bool) int {
	count := e.Count
	for name := range names { // order-free: a sum
		if e.Count == 0 || !e.Has(name) {
			count++
		}
	}
	return count
}

// Change is what a request would do to a tree. One of the first six fields is set.
type Change struct {
	File  *tree.Spec
	Scale *Scale
	Add   *NewNames
	// Import and Remove are the full name of a volume.
	Import, Remove string
	// Secrets has the sizes of the new values, by name.
	Secrets map[string]int
	// IsApproved is set for a file that an administrator has applied before, and that the caller may restore whatever
	// its size. Only its volumes count, because they add to those of the other revisions.
	IsApproved bool
}

// Scale is a new number of instances for the pool or the replicas at Path.
type Scale struct {
	Path string
	Size int
}

// NewNames are names to add to the named pool at Path.
type NewNames struct {
	Path  string
	Names []string
}

// CheckShares returns a Refusal.Reason if a change would take more than a share, and otherwise "".
func (h Holdings) CheckShares(c Change) string {
	if c.Secrets != nil {
		return h.checkSecrets(c.Secrets)
	}
	if h.LeftBackups >= maxScopedLeftBackups && slices.Contains(h.BackedUp, c.Remove) {
		return fmt.Sprintf("has %d backups of removed volumes, and its share is %d; "+
			"`selfware-node volumes remove VOLUME@NUMBER` frees a backup", h.LeftBackups, maxScopedLeftBackups)
	}
	if c.Remove != "" {
		return ""
	}
	next := h
	switch {
	case c.File != nil:
		next.File = c.File
	case c.Scale != nil && h.File != nil:
		next.Scaled = h.scaledAfter(*c.Scale)
	}
	if !c.IsApproved && c.Import == "" {
		if reason := checkSize(h.measureFile(), next.measureFile(), h.Leaving); reason != "" {
			return reason
		}
	}
	// Until the change has taken effect, the current file can still create its volumes.
	volumes := make(map[string]bool)
	h.addVolumes(volumes)
	before := h.Existing.countWith(volumes)
	if c.Add != nil { // the size has counted the pool at its max
		next.Names = map[string][]string{c.Add.Path: c.Add.Names}
	}
	next.addVolumes(volumes)
	if c.Import != "" {
		volumes[c.Import] = true
	}
	after, share := h.Existing.countWith(volumes), next.shareOfVolumes()
	if after > max(before, share) {
		return fmt.Sprintf("would have %d volumes, counting those of each instance and unused ones, and its share is %d; "+
			"`selfware-node volumes remove` frees an unused volume", after, share)
	}
	return ""
}

// shareOfVolumes returns how many volumes the tree may have.
func (h Holdings) shareOfVolumes() int {
	share := maxScopedVolumes
	if h.File == nil {
		return share
	}
	for _, worker := range workersIn(h.File.Name, h.File.Children) {
		if worker.Pool != nil && worker.Pool.Named {
			share += worker.Pool.Max * min(len(worker.Program.Volumes), volumesPerName)
		}
	}
	return share
}

// scaledAfter returns h.Scaled as it is after a scale.
func (h Holdings) scaledAfter(scale Scale) []tree.Scaled {
	all := slices.DeleteFunc(slices.Clone(h.Scaled), func(s tree.Scaled) bool { return s.Path == scale.Path })
	for path, worker := range workersIn(h.File.Name, h.File.Children) {
		switch {
		case path != scale.Path:
		case worker.Pool != nil:
			all = append(all, tree.Scaled{Path: path, Size: scale.Size, File: worker.Pool.Size})
		case !worker.EachNode:
			all = append(all, tree.Scaled{Path: path, Size: scale.Size, File: worker.Replicas, Replicas: true})
		}
	}
	return all
}

// fileSize is how much of each share a tree file uses. Volumes are counted separately.
type fileSize struct{ workers, children, addresses, programBytes int }

// measureFile counts a pool at its max, or with its names if it has more. Except in children, it counts a worker with each_node once.
func (h Holdings) measureFile() (size fileSize) {
	if h.File == nil {
		return size
	}
	scaled := h.scaledIn(h.File)
	for path, worker := range workersIn(h.File.Name, h.File.Children) {
		instances := max(1, worker.Replicas, scaled[path].Size)
		if worker.Pool != nil {
			instances = max(worker.Pool.Max, len(h.Names[path]))
		}
		program, _ := json.Marshal(worker) // plain data, so there is no error
		size.workers += instances
		size.programBytes += instances * len(program)
	}
	size.children, size.addresses = h.File.SizeOn(len(h.Nodes)), len(h.File.Addresses())
	return size
}

func checkSize(before, after fileSize, leaving int) string {
	switch {
	case after.workers > max(before.workers, maxScopedWorkers):
		return fmt.Sprintf("can have %d workers, with all `replicas` and the `max` of each pool; more than %d can delay the restarts of other trees", after.workers, maxScopedWorkers)
	case after.addresses > max(before.addresses, maxScopedAddresses):
		return fmt.Sprintf("has more than %d addresses in `ports`, and all trees together can have only %d", maxScopedAddresses, tree.MaxAddresses)
	case after.children > max(before.children, maxScopedChildren):
		return fmt.Sprintf("would have %d children, counting supervisors and `each_node` on every node, and its share is %d", after.children, maxScopedChildren)
	case after.programBytes > max(before.programBytes, maxScopedProgramBytes):
		return fmt.Sprintf("would have %d bytes of commands, variables and other settings, counting each instance, and its share is %d MiB", after.programBytes, maxScopedProgramBytes>>20)
	case leaving > maxScopedLeaving:
		return fmt.Sprintf("has %d removed children that are still stopping, and its share is %d; wait until they have stopped", leaving, maxScopedLeaving)
	}
	return ""
}

// scaledIn returns the numbers of instances that operators have set, that apply to a file, and that exceed its own.
func (h Holdings) scaledIn(file *tree.Spec) map[string]tree.Scaled {
	scaled := make(map[string]tree.Scaled)
	for _, s := range h.Scaled {
		if size, holds := s.Holds(file); holds && size > s.File {
			s.Size = size
			scaled[s.Path] = s
		}
	}
	return scaled
}

// addVolumes adds to names the volumes that the tree has, and those that it can get without another request.
func (h Holdings) addVolumes(names map[string]bool) {
	for _, name := range h.Volumes {
		names[name] = true
	}
	for _, file := range []*tree.Spec{h.File, h.Rollback} {
		if file == nil {
			continue
		}
		shape := tree.Shape{Scaled: h.scaledIn(file), Members: h.Nodes, Names: h.Names}
		for path, worker := range workersIn(file.Name, file.Children) {
			for _, instance := range instancesWithVolumes(shape, path, worker) {
				for _, v := range worker.Program.Volumes {
					names[v.FullName(file.Name, instance)] = true
				}
			}
		}
	}
}

// instancesWithVolumes returns the names of a worker's instances if it has volumes. A single worker has the name "".
func instancesWithVolumes(shape tree.Shape, path string, worker *tree.ChildSpec) []string {
	switch {
	case len(worker.Program.Volumes) == 0:
		return nil
	case !worker.Many():
		return []string{""}
	}
	set := *worker
	set.Children = []tree.ChildSpec{*worker}
	return shape.Instances(path, &set)
}

func (h Holdings) checkSecrets(values map[string]int) string {
	next := make(map[string]int)
	maps.Copy(next, h.Secrets)
	maps.Copy(next, values)
	const advice = "`selfware-node secret remove` frees an unused secret"
	switch bytes := sumOfSizes(next); {
	case len(next) > max(len(h.Secrets), maxScopedSecrets):
		return fmt.Sprintf("would have %d secrets, and its share is %d; %s", len(next), maxScopedSecrets, advice)
	case bytes > max(sumOfSizes(h.Secrets), maxScopedSecretBytes):
		return fmt.Sprintf("would have %d bytes in secrets, and its share is %d MiB; %s", bytes, maxScopedSecretBytes>>20, advice)
	}
	return ""
}

func sumOfSizes(sizes map[string]int) (sum int) {
	for _, size := range sizes { // order-free: a sum
		sum += size
	}
	return sum
}
