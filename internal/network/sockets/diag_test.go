package sockets

import (
	"net"
	"slices"
	"testing"
)

func TestDiagSaysWhatTheTablesSay(t *testing.T) {
	lis, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer lis.Close()
	conn, err := net.Dial("tcp", lis.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	asked, err := listFromSockDiag("tcp")
	if err != nil {
		t.Skip("no sock_diag:", err)
	}
	other := func(s Socket) bool { return s.Addr.String() != lis.Addr().String() }
	got, want := slices.DeleteFunc(asked, other), slices.DeleteFunc(slices.Collect(listFromProc("tcp")), other)
	if !slices.Equal(got, want) || len(got) != 1 || got[0].Queued != 1 {
		t.Errorf("%v, want %v", got, want)
	}
}
