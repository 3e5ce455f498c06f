package workload

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/remote/upload"
	"github.com/selfware/selfware/jepsen-lite/lab"
	"github.com/selfware/selfware/jepsen-lite/witness"
)

const (
	// operatorPace is the mean pause between two moves or drains, and deployPace that between two deployments.
	operatorPace = 600 * time.Millisecond
	deployPace   = 4 * time.Second
	// deployTimeout limits a deployment, which waits for the nodes to fetch its files.
	deployTimeout = 20 * time.Second
	payloadSize   = 1 << 20
)

// HasVolumes reports whether a child of the workload keeps a counter in a volume.
func (w Workload) HasVolumes() bool { return len(w.volumeUsers()) > 0 }

func (w Workload) volumeUsers() []string { return w.childPathsWhere(Tree.hasVolumes) }

func (t Tree) hasVolumes() bool {
	return slices.ContainsFunc(t.Children, func(m Member) bool { return m.Script.Save > 0 })
}

// Deployer applies trees of witnesses.
type Deployer struct {
	// Witness is the path of the witness for the tester. Program and Socket are the paths of the witness and of the
	// tester's socket for the nodes.
	Witness, Program, Socket string
}

// Apply applies a tree through a node. The tree's files, if it has any, get a new payload from rng.
func (d Deployer) Apply(ctx context.Context, n lab.Node, t Tree, rng *rand.Rand) error {
	cl, err := client.New(client.Config{API: lab.URL(n), HTTP: n.HTTP(), By: "jepsen-lite"})
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "jepsen-lite-files-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	if t.Ships != ShipsNothing {
		if t, err = d.writeFiles(filepath.Join(dir, filesFolder), t, rng); err != nil {
			return err
		}
	}
	_, _, err = upload.Apply(ctx, cl, upload.File{Path: filepath.Join(dir, "tree.yaml"), Text: t.File(d.Program, d.Socket)}, upload.Options{})
	return err
}

// writeFiles creates the files of a tree in dir. It returns the tree with the checksum of the payload in its scripts.
func (d Deployer) writeFiles(dir string, t Tree, rng *rand.Rand) (Tree, error) {
	payload := make([]byte, payloadSize)
	for i := range payload {
		payload[i] = byte(rng.Uint32())
	}
	t.Children = slices.Clone(t.Children)
	for i := range t.Children {
		t.Children[i].Script.Payload = witness.PayloadChecksum(payload)
	}
	err := errors.Join(os.Mkdir(dir, 0o755), os.WriteFile(filepath.Join(dir, witness.PayloadFile), payload, 0o644))
	if err != nil || t.Ships != ShipsProgram {
		return t, err
	}
	program, err := os.ReadFile(d.Witness)
	if err != nil {
		return t, err
	}
	return t, os.WriteFile(filepath.Join(dir, shippedProgram), program, 0o755)
}

// Redeploy applies new revisions of the trees with ShipsPayload until ctx ends, and returns how many were acknowledged.
func (c *Clients) Redeploy(ctx context.Context, d Deployer) (applied int) {
	trees := slices.DeleteFunc(slices.Clone(c.workload.Trees), func(t Tree) bool { return t.Ships != ShipsPayload })
	rng := rand.New(rand.NewPCG(c.seed, 0xde9107))
	for len(trees) > 0 && wait.Sleep(ctx, time.Duration(rng.Int64N(int64(2*deployPace)))) {
		attempt, cancel := context.WithTimeout(ctx, deployTimeout)
		if d.Apply(attempt, c.randomNode(rng), trees[rng.IntN(len(trees))], rng) == nil {
			applied++
		}
		cancel()
	}
	return applied
}

// MoveVolumes moves the children that have volumes, and drains one node at a time, until ctx ends. It returns the node that
// may still be drained, or "". Requests fail during faults, which is no error: the witnesses report what has happened.
func (c *Clients) MoveVolumes(ctx context.Context) (drained string) {
	paths := c.workload.volumeUsers()
	rng := rand.New(rand.NewPCG(c.seed, 0x30fe))
	for c.workload.movesVolumes && wait.Sleep(ctx, time.Duration(rng.Int64N(int64(2*operatorPace)))) {
		n := c.randomNode(rng)
		cl, err := client.New(client.Config{API: lab.URL(n), HTTP: n.HTTP(), Timeout: requestTimeout, By: "jepsen-lite"})
		switch {
		case err != nil:
		case rng.IntN(4) > 0:
			_, _ = cl.Verb(ctx, "move", paths[rng.IntN(len(paths))], "")
		case drained == "":
			drained = c.randomNode(rng).Name()
			_, _ = cl.Drain(ctx, drained)
		case undrain(ctx, n, drained) == nil:
			drained = ""
		}
	}
	return drained
}

// Undrain ends the drain of a node, through any node, and tries until ctx ends.
func (c *Clients) Undrain(ctx context.Context, node string) error {
	rng := rand.New(rand.NewPCG(c.seed, 0))
	for {
		err := undrain(ctx, c.randomNode(rng), node)
		if err == nil {
			return nil
		}
		if !wait.Sleep(ctx, operatorPace) {
			return fmt.Errorf("cannot undrain %s: %w", node, err)
		}
	}
}

// undrain returns nil if the node is not drained afterwards.
func undrain(ctx context.Context, through lab.Node, node string) error {
	cl, err := client.New(client.Config{API: lab.URL(through), HTTP: through.HTTP(), Timeout: requestTimeout, By: "jepsen-lite"})
	if err == nil {
		_, err = cl.Undrain(ctx, node)
	}
	return err
}
