package loopback

import (
	"net"
	"testing"
)

func TestReservedBlockIsLockedUntilTheTestEnds(t *testing.T) {
	const prefix = "test of the lock"
	own := Reserve(t)
	t.Run("holder", func(t *testing.T) {
		ReserveFixed(t, own.Prefix()+prefix)
		if tryLock(t, own.Prefix()+prefix) || tryLock(t, own.Prefix()) {
			t.Error("a reserved block was locked again")
		}
	})
	if !tryLock(t, own.Prefix()+prefix) {
		t.Error("the block is still locked after its test")
	}
}

func TestBlocksDiffer(t *testing.T) {
	a, b := Reserve(t), Reserve(t)
	if a.IP(1) == b.IP(1) || a.Port(0) == b.Port(0) {
		t.Errorf("%+v and %+v overlap", a, b)
	}
}

func TestLeftoverNodeIsFound(t *testing.T) {
	b := Reserve(t)
	listener, err := net.Listen("tcp", b.IP(2)+":7401")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	if !hasLeftoverNode(b) {
		t.Error("a listener on the cluster port was not found")
	}
}
