package bench

import (
	"context"
	"fmt"
	"net"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
)

// bareClient sends requests to bare nodes, over one connection to each. Use it from one
// goroutine.
type bareClient struct {
	hosts  []string
	conns  []net.Conn
	leader int // the node that last accepted a write
}

func newBareClient(hosts []string) *bareClient {
	return &bareClient{hosts: hosts, conns: make([]net.Conn, len(hosts))}
}

func (c *bareClient) close() {
	for i := range c.conns {
		c.closeConn(i)
	}
}

func (c *bareClient) closeConn(nodeIndex int) {
	if c.conns[nodeIndex] != nil {
		c.conns[nodeIndex].Close()
		c.conns[nodeIndex] = nil
	}
}

// sendRequest sends a one-byte request to a node and returns its one-byte answer.
func (c *bareClient) sendRequest(i int, op byte) (byte, error) {
	if c.conns[i] == nil {
		conn, err := net.DialTimeout("tcp", fmt.Sprintf("%s:%d", c.hosts[i], bareRPCPort), time.Second)
		if err != nil {
			return 0, err
		}
		c.conns[i] = conn
	}
	buf := [1]byte{op}
	conn := c.conns[i]
	_ = conn.SetDeadline(time.Now().Add(10 * time.Second))
	_, err := conn.Write(buf[:])
	if err == nil {
		_, err = conn.Read(buf[:])
	}
	if err != nil {
		c.closeConn(i)
		return 0, err
	}
	return buf[0], nil
}

// commitEntry commits one entry through the current leader. If a busy machine causes an election,
// commitEntry waits for the new leader instead of failing the row.
func (c *bareClient) commitEntry() error {
	if ok, err := c.sendRequest(c.leader, askWrite); err == nil && ok == 1 {
		return nil
	}
	var err error
	c.leader, err = c.waitForWrite(context.Background(), -1)
	return err
}

// waitForWrite sends a write to each node in turn until one commits it, and returns the index of that
// node. It leaves out skipNode; -1 leaves out no node.
func (c *bareClient) waitForWrite(ctx context.Context, skipNode int) (leader int, err error) {
	return c.pollUntilAnswer(ctx, skipNode, askWrite, func(answer byte) bool { return answer == 1 })
}

// waitForAliveCount waits until every node except skipNode sees exactly count nodes as alive.
func (c *bareClient) waitForAliveCount(ctx context.Context, skipNode, count int) error {
	for i := range c.hosts {
		if i == skipNode {
			continue
		}
		one := &bareClient{hosts: c.hosts[i : i+1], conns: make([]net.Conn, 1)}
		_, err := one.pollUntilAnswer(ctx, -1, askAlive, func(answer byte) bool { return int(answer) == count })
		one.close()
		if err != nil {
			return err
		}
	}
	return nil
}

func (c *bareClient) pollUntilAnswer(ctx context.Context, skipNode int, op byte, isExpected func(byte) bool) (int, error) {
	ctx, cancel := context.WithTimeout(ctx, 60*time.Second)
	defer cancel()
	for {
		for i := range c.hosts {
			if i == skipNode {
				continue
			}
			if answer, err := c.sendRequest(i, op); err == nil && isExpected(answer) {
				return i, nil
			}
		}
		if err := sleepOrCancel(ctx, time.Millisecond); err != nil {
			return 0, fmt.Errorf("cannot go on: the bare cluster did not come to answer %q: %w", op, err)
		}
	}
}

// sleepOrCancel sleeps for d. If ctx is canceled first, it returns the cause.
func sleepOrCancel(ctx context.Context, d time.Duration) error {
	if !wait.Sleep(ctx, d) {
		return context.Cause(ctx)
	}
	return nil
}
