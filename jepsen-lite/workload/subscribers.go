package workload

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/jepsen-lite/history"
	"github.com/selfware/selfware/jepsen-lite/lab"
)

// timePerNode is how long a subscriber stays with one node before it resumes at the next.
const timePerNode = 7 * time.Second

// Subscribe follows the event stream with n subscribers until ctx ends. Each subscriber moves from node
// to node, and resumes after the last event that it received.
func Subscribe(ctx context.Context, n int, l lab.Lab, seen *history.Stream[history.Seen]) {
	var all sync.WaitGroup
	for i := range n {
		all.Go(func() { runSubscriber(ctx, i, l, seen) })
	}
	all.Wait()
}

func runSubscriber(ctx context.Context, number int, l lab.Lab, seen *history.Stream[history.Seen]) {
	at := "0"
	for turn := number; ctx.Err() == nil; turn++ {
		nodes := l.Nodes()
		n := nodes[turn%len(nodes)]
		visit, over := context.WithTimeout(ctx, timePerNode)
		followEventsOnNode(visit, number, n, &at, seen)
		over()
		// Avoid a busy loop if nodes refuse at once.
		wait.Sleep(ctx, 200*time.Millisecond)
	}
}

// followEventsOnNode records the events after cursor until ctx ends or n closes the stream. It advances
// cursor.
func followEventsOnNode(ctx context.Context, subscriber int, n lab.Node, cursor *string, seen *history.Stream[history.Seen]) {
	c, err := client.New(client.Config{API: lab.URL(n), HTTP: n.HTTP()})
	if err != nil {
		return
	}
	// The error does not matter, because the subscriber resumes on the next node.
	_ = c.Follow(ctx, *cursor, func(ev apitype.Event) error {
		seen.Put(history.Seen{
			Time: history.Now(), Subscriber: subscriber, Node: n.Name(), Index: ev.Index, N: ev.N,
			Kind: ev.Kind, Path: ev.Path, Verdict: ev.Verdict, Sentence: ev.Sentence,
		})
		*cursor = fmt.Sprintf("%d.%d", ev.Index, ev.N)
		return nil
	})
}
