package node_test

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/node"
)

// A program embeds a node and registers a function, which the cluster then runs as a child.
// The program applies its tree with package api/client, as selfware-node apply does.
func ExampleStart() {
	dir, err := os.MkdirTemp("", "node")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)
	ctx := context.Background()
	// The node listens only on this machine, on ports 7400 to 7402.
	address := fmt.Sprintf("127.67.%d.1", os.Getpid()%256)
	n, err := node.Start(ctx, node.Embed{Dir: dir, Options: node.Options{Name: "n1", Bind: address, Profile: "fast"}})
	if err != nil {
		log.Fatal(err)
	}
	done := make(chan bool)
	err = n.Register("mailer", func(ctx context.Context, life cluster.Life) error {
		fmt.Printf("%s runs on %s and has letters from %s\n", life.Path, life.Node, life.Env["QUEUE"])
		life.Ready()
		close(done)
		<-ctx.Done()
		return ctx.Err()
	})
	if err != nil {
		log.Fatal(err)
	}
	const treeFile = `
edition: 2
name: post
children:
  - {id: mail, func: mailer, probe: {notify: true}, env: {QUEUE: q7}}
`
	api, err := client.New(client.Config{API: n.Self().API})
	if err != nil {
		log.Fatal(err)
	}
	if _, err := api.Apply(ctx, "post", treeFile, ""); err != nil {
		log.Fatal(err)
	}
	<-done
	fmt.Println("closed:", n.Close())
	// Output:
	// post/mail runs on n1 and has letters from q7
	// closed: <nil>
}
