package sockets

import (
	"fmt"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

func TestTable(t *testing.T) {
	began := time.Now()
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
	port := Port{Network: "tcp", Number: lis.Addr().(*net.TCPAddr).Port}
	// Other programs change the table while it is read.
	for s, _ := Local(port); s.Queued != 1 || !Listens(port, began) || !slices.Contains(OfGroup(os.Getpid(), "tcp"), lis.Addr().String()) ||
		!strings.Contains(s.Owner(), fmt.Sprint("pid ", os.Getpid())); s, _ = Local(port) {
		if time.Since(began) > 20*time.Second {
			t.Fatalf("%+v of %s", s, s.Owner())
		}
	}
	if lis.Close(); Listens(port, time.Now()) {
		t.Error("it listens after its end")
	}
}

func TestProcessTableIsReadAgainOnlyIfNeeded(t *testing.T) {
	self, parent := strconv.Itoa(os.Getpid()), strconv.Itoa(os.Getppid())
	newTable := func(validFor time.Duration) *processTable {
		return &processTable{relatives: map[string][]string{self: {"cached"}}, until: time.Now().Add(validFor)}
	}
	if got := newTable(time.Hour).listRelatives(self); !slices.Equal(got, []string{"cached"}) {
		t.Errorf("a current table was read again: %v", got)
	}
	if got := newTable(time.Hour).listRelatives(parent); !slices.Contains(got, self) {
		t.Errorf("the relatives of a process that the table lacks are %v", got)
	}
	if got := newTable(-time.Hour).listRelatives(self); !slices.Contains(got, self) {
		t.Errorf("an expired table gives %v", got)
	}
}

func FuzzScan(f *testing.F) {
	f.Add("0: 0100007F:1F90 00000000:0000 0A 00000000:00000002 00:00000000 00000000 0 0 4711 1\n")
	f.Fuzz(func(t *testing.T, text string) {
		scanProcTable(strings.NewReader(text), "tcp", func(s Socket) bool {
			if !s.Addr.IsValid() || s.Queued < 0 {
				t.Errorf("%+v", s)
			}
			return true
		})
	})
}
