package priority

import (
	"bytes"
	"context"
	"testing"
	"time"
)

func TestRestTime(t *testing.T) {
	for load, want := range map[float64]time.Duration{0: 0, 1: 0, 1.5: 5 * time.Millisecond, 4: 30 * time.Millisecond, 200: 90 * time.Millisecond} {
		if got := restTime(10*time.Millisecond, load); got != want {
			t.Errorf("with a load of %v, 10 ms of work are followed by a rest of %v, want %v", load, got, want)
		}
	}
}

func TestLoadCountsThisThread(t *testing.T) {
	if got := Load(); got <= 0 {
		t.Errorf("the load is %v, although this test runs", got)
	}
}

func TestBulkWriterRestsAfterEachStep(t *testing.T) {
	var out bytes.Buffer
	rests := 0
	w := &bulkWriter{w: &out, rest: func(context.Context, time.Duration) { rests++ }}
	data := bytes.Repeat([]byte("abcdefg"), stepBytes/2)
	for _, part := range [][]byte{data[:10], data[10 : stepBytes+1], data[stepBytes+1:]} {
		if n, err := w.Write(part); n != len(part) || err != nil {
			t.Fatalf("wrote %d of %d bytes: %v", n, len(part), err)
		}
	}
	if rests != 3 || !bytes.Equal(out.Bytes(), data) {
		t.Errorf("%d rests, want 3; %d of %d bytes have arrived", rests, out.Len(), len(data))
	}
}
