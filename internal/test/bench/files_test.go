package bench

import (
	"bytes"
	"io"
	"net"
	"os"
	"sync"
	"testing"

	"github.com/selfware/selfware/internal/storage/folder"
)

func TestCountBytesCountsBothDirections(t *testing.T) {
	lis, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var serving sync.WaitGroup
	defer serving.Wait()
	defer lis.Close()
	serving.Go(func() {
		_ = acceptAll(lis, func(conn net.Conn) {
			_, _ = io.CopyN(io.Discard, conn, 100_000)
			_, _ = conn.Write(make([]byte, 23))
		})
	})
	total, err := countBytes(lis.Addr().String(), func(addr string) error {
		conn, err := net.Dial("tcp", addr)
		if err != nil {
			return err
		}
		defer conn.Close()
		if _, err := conn.Write(make([]byte, 100_000)); err != nil {
			return err
		}
		_, err = io.ReadAll(conn)
		return err
	})
	if total != 100_023 || err != nil {
		t.Errorf("counted %d bytes (error: %v)", total, err)
	}
}

func TestBuildsAreEqualUntilALineChanges(t *testing.T) {
	l := &lab{percent: 1}
	scanBuild := func(change bool) (*build, *folder.Manifest) {
		b, err := l.writeMixedBuild(t.TempDir())
		if err == nil && change {
			err = b.changeOneLine()
		}
		if err != nil {
			t.Fatal(err)
		}
		m, _, err := folder.Scan(t.Context(), b.dir, nil)
		if err != nil {
			t.Fatal(err)
		}
		return b, m
	}
	first, before := scanBuild(false)
	second, after := scanBuild(true)
	changes := folder.Diff(before, after)
	if first.describe() != "1 MB" || len(changes.Changed) != 1 || len(changes.Added)+len(changes.Removed) > 0 {
		t.Fatalf("the build has %s, and the changes are %+v", first.describe(), changes)
	}
	old, _ := os.ReadFile(first.dir + "/" + changes.Changed[0])
	edited, _ := os.ReadFile(second.dir + "/" + changes.Changed[0])
	if len(edited) <= len(old) || bytes.Count(edited, []byte("\n")) != bytes.Count(old, []byte("\n")) {
		t.Errorf("a file of %d bytes became one of %d, or has other lines", len(old), len(edited))
	}
}
