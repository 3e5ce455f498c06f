package logs

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestMergedLogsAreBounded(t *testing.T) {
	p, line := logPrinter{buffering: true}, pathLine{Path: "mill/a", Text: strings.Repeat("x", 1<<20)}
	for mib := 1; mib <= maxBufferedBytes>>20; mib++ {
		if err := p.printOrBuffer(line); (err != nil) != (mib == maxBufferedBytes>>20) {
			t.Fatalf("at %d MiB: %v", mib, err)
		}
	}
}

func TestMergeKeepsEachLogInOrderAndEachLineWhole(t *testing.T) {
	line := func(path string, second int64, stream string) pathLine {
		return pathLine{Path: path, Stream: stream, Text: fmt.Sprint(path, second), Time: time.Unix(second, 0).UTC(), Run: 2}
	}
	arrived := []pathLine{line("a", 1, "stdout"), line("a", 5, "stderr"), line("a", 2, "stdout"), line("b", 3, "stdout"), line("b", 6, "stdout")}
	var b mergeBuffer
	for _, l := range arrived {
		if err := b.add(l); err != nil {
			t.Fatal(err)
		}
	}
	var got []pathLine
	for _, l := range b.takeMerged() {
		got = append(got, l.expand())
	}
	if want := []pathLine{arrived[0], arrived[3], arrived[1], arrived[2], arrived[4]}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestOutputFlushesItselfAndReportsErrors(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, w := io.Pipe()
		failed := make(chan struct{})
		output := newBatchedOutput(w, func() { close(failed) })
		for range 2 {
			fmt.Fprint(output, "one\n")
			fmt.Fprint(output, "two\n")
			buf := make([]byte, 100)
			if n, _ := r.Read(buf); string(buf[:n]) != "one\ntwo\n" {
				t.Errorf("a write has %q", buf[:n])
			}
			synctest.Wait()
		}
		r.Close()
		fmt.Fprint(output, "three\n")
		<-failed
		if err := output.flush(); err != io.ErrClosedPipe {
			t.Errorf("flush returns %v", err)
		}
	})
}
