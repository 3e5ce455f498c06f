package loopback

import (
	"errors"
	"fmt"
	"net"
	"os"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

const (
	// network has the first two bytes of all blocks. The commands dev and bench, jepsen-lite and the
	// examples use other parts of 127.0.0.0/8.
	network = "127.200"
	blocks  = 256
	// Each block also owns portsPerBlock ports, from firstPort on. They lie below the ports that nodes
	// give to children, and below those that the kernel takes for outgoing connections.
	firstPort     = 12_000
	portsPerBlock = 16
)

// Block is a reserved network of 254 loopback addresses.
type Block struct {
	prefix    string
	firstPort int // 0 for a block from ReserveFixed
}

// Prefix returns what all addresses of the block begin with, such as "127.200.7.".
func (b Block) Prefix() string { return b.prefix }

// IP returns the address of a host, from 1 to 254.
func (b Block) IP(host int) string { return fmt.Sprint(b.prefix, host) }

// Port returns the i-th of the block's 16 consecutive ports. They are for programs that can only
// listen on a shared address such as 127.0.0.1 or ::1.
func (b Block) Port(i int) int {
	if b.firstPort == 0 || i < 0 || i >= portsPerBlock {
		panic(fmt.Sprintf("block %s0 has no port number %d", b.prefix, i))
	}
	return b.firstPort + i
}

// tried counts the blocks that this process has tried. Each reservation goes on from there, so a test
// does not get the block of the previous test, to which an HTTP client may still have connections.
var tried atomic.Int32

// Reserve returns a free block, and releases it at the end of the test. Cleanups run in reverse
// order, so reserve the block before you start what listens on it.
func Reserve(t testing.TB) Block {
	t.Helper()
	for range blocks {
		i := (os.Getpid() + int(tried.Add(1))) % blocks
		b := Block{fmt.Sprintf("%s.%d.", network, i), firstPort + i*portsPerBlock}
		if tryLock(t, b.prefix) && !hasLeftoverNode(b) {
			return b
		}
	}
	t.Fatalf("all blocks of %s.0.0/16 are in use", network)
	return Block{}
}

// ReserveFixed waits until the block with a prefix such as "127.0.173." is free, and reserves it. It
// is for addresses that a test cannot choose, because they are in stored data or in the product.
func ReserveFixed(t testing.TB, prefix string) Block {
	t.Helper()
	// Another test may hold the block for minutes, so only the timeout of "go test" limits this wait.
	for !tryLock(t, prefix) {
		<-time.After(100 * time.Millisecond)
	}
	return Block{prefix: prefix}
}

// tryLock takes the lock of a block until the test ends. It returns false if the lock is taken.
func tryLock(t testing.TB, prefix string) bool {
	t.Helper()
	lock, err := net.Listen("unix", "@selfware-test-block-"+prefix)
	if errors.Is(err, syscall.EADDRINUSE) {
		return false
	}
	if err != nil {
		t.Fatalf("cannot lock the addresses %s0/24: %v", prefix, err)
	}
	t.Cleanup(func() { lock.Close() })
	return true
}

// hasLeftoverNode reports whether a node still listens on one of the first addresses of a block. A
// node can outlive a test process that was killed, and thereby its lock.
func hasLeftoverNode(b Block) bool {
	for host := 1; host <= 5; host++ {
		// Dial and do not listen: a process that another test forks just now would keep a listener open.
		conn, err := net.Dial("tcp", b.IP(host)+":7401")
		if err == nil {
			conn.Close()
			return true
		}
	}
	return false
}
