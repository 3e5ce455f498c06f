package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"os/signal"
	"path/filepath"
	"time"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/node"
)

// treeFile has one exclusive child: at most one run of it exists at any time.
const treeFile = `
name: post
children:
  - {id: mail, func: mailer, exclusive: true, probe: {notify: true}, env: {QUEUE: letters}}
`

func main() {
	port := flag.Int("port", 7600, "first of the nine ports of 127.0.0.1 that the nodes take")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := runDemo(ctx, os.Stdout, [3]int{*port, *port + 3, *port + 6}); err != nil {
		log.Fatal(err)
	}
}

// runDemo starts three nodes, closes the node on which the function runs, and waits until the function
// runs on another node.
func runDemo(ctx context.Context, out io.Writer, ports [3]int) error {
	dir, err := os.MkdirTemp("", "selfware-embedded-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	lives := make(chan cluster.Life)
	nodes, err := startNodes(ctx, dir, ports, newMailer(lives))
	defer func() {
		for _, n := range nodes {
			n.Close()
		}
	}()
	if err != nil {
		return err
	}
	if err := applyTree(ctx, nodes["n1"]); err != nil {
		return err
	}
	fmt.Fprintln(out, "three nodes run in this process")
	first, err := waitForNextRun(ctx, lives)
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "%s runs on %s (%s, token %s)\n", first.Path, first.Node, first.Reason, first.Fence)
	fmt.Fprintf(out, "closing %s\n", first.Node)
	if err := nodes[first.Node].Close(); err != nil {
		return err
	}
	delete(nodes, first.Node)
	second, err := waitForNextRun(ctx, lives)
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "%s runs on %s (token %s)\n", second.Path, second.Node, second.Fence)
	return nil
}

// startNodes starts a node at each port. The first node creates a cluster, and the others join it. After
// an error it returns the nodes that are already running.
func startNodes(ctx context.Context, dir string, ports [3]int, f cluster.Func) (map[string]*node.Node, error) {
	nodes := make(map[string]*node.Node)
	var first, token string
	for i, port := range ports {
		name := fmt.Sprint("n", i+1)
		n, err := node.Start(ctx, node.Embed{
			Dir:     filepath.Join(dir, name),
			Options: node.Options{Name: name, Port: port, Profile: "fast"},
			Join:    first, Token: token,
			Functions: map[string]cluster.Func{"mailer": f},
		})
		if err != nil {
			return nodes, err
		}
		nodes[name] = n
		if i > 0 {
			continue
		}
		first = n.Self().Address
		if token, err = node.Token(filepath.Join(dir, name)); err != nil {
			return nodes, err
		}
	}
	return nodes, nil
}

// applyTree applies treeFile once all three nodes have joined.
func applyTree(ctx context.Context, n *node.Node) error {
	api, err := client.New(client.Config{API: n.Self().API})
	if err != nil {
		return err
	}
	if err := waitForThreeVoters(ctx, api); err != nil {
		return err
	}
	_, err = api.Apply(ctx, "post", treeFile, "")
	return err
}

// newMailer returns the function that the cluster runs. The function announces each run on lives, and
// works until its context is canceled.
func newMailer(lives chan<- cluster.Life) cluster.Func {
	return func(ctx context.Context, life cluster.Life) error {
		life.Ready()
		select {
		case lives <- life:
		case <-ctx.Done():
			return ctx.Err()
		}
		// A real mailer would send the letters in life.Env["QUEUE"] here, and pass life.Fence to every
		// resource that it writes to.
		<-ctx.Done()
		return ctx.Err()
	}
}

// waitForNextRun waits until the function starts again.
func waitForNextRun(ctx context.Context, lives <-chan cluster.Life) (cluster.Life, error) {
	select {
	case life := <-lives:
		return life, nil
	case <-ctx.Done():
		return cluster.Life{}, ctx.Err()
	}
}

// waitForThreeVoters waits until all three nodes are voters, so that the cluster survives the loss of
// any one of them.
func waitForThreeVoters(ctx context.Context, api *client.Client) error {
	look := time.NewTicker(50 * time.Millisecond)
	defer look.Stop()
	for {
		voters := 0
		peers, _ := api.Peers(ctx) // fails while there is no leader yet
		for _, p := range peers {
			if p.Voter {
				voters++
			}
		}
		if voters == 3 {
			return nil
		}
		select {
		case <-look.C:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}
