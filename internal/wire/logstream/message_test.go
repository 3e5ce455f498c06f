package logstream

import (
	"bytes"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"
	"time"
)

// Nodes and clients of different versions exchange these bytes.
func TestEncodingIsStable(t *testing.T) {
	m := Message{Stream: "a", Text: "\xff", Time: 3, Source: "b", Run: 5, Epoch: 6, Event: "c", Partial: true, Problem: "d"}
	const fields = "\x01\x41a\x02\x41\xff\x03\x03\x04\x41b\x05\x05\x06\x06\x07\x41c\x08\xf5\x09\x41d"
	var buf bytes.Buffer
	if err := m.Encode(&buf); err != nil || buf.String() != "\xa9"+fields {
		t.Errorf("got %q, %v", &buf, err)
	}
	const unknownField = "\x17\x01"
	d := NewDecoder(iotest.OneByteReader(strings.NewReader("\xaa" + fields + unknownField + KeepAlive)))
	var got Message
	for _, want := range []Message{m, {}} {
		if err := d.Decode(&got); err != nil || got != want {
			t.Errorf("got %+v, %v; want %+v", got, err, want)
		}
	}
	if err := d.Decode(&got); err != io.EOF {
		t.Errorf("at the end: %v", err)
	}
}

func TestBrokenStreamsAreErrors(t *testing.T) {
	var buf bytes.Buffer
	if err := (&Message{Stream: "stdout", Text: strings.Repeat("x", maxMessage)}).Encode(&buf); err != nil {
		t.Fatal(err)
	}
	for length := 1; length < 20; length++ {
		if err := NewDecoder(bytes.NewReader(buf.Bytes()[:length])).Decode(new(Message)); !errors.Is(err, io.ErrUnexpectedEOF) {
			t.Errorf("cut after %d bytes: %v", length, err)
		}
	}
	if err := NewDecoder(&buf).Decode(new(Message)); err == nil || !strings.Contains(err.Error(), "has more than") {
		t.Errorf("a huge message: %v", err)
	}
}

func TestTimestampsKeepTheTime(t *testing.T) {
	for _, at := range []time.Time{{}, time.Date(2026, 11, 4, 3, 0, 0, 123456789, time.UTC)} {
		if got := NewTimestamp(at).UTC(); got != at {
			t.Errorf("%v becomes %v", at, got)
		}
	}
}
