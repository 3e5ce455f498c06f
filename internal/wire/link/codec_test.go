package link

import (
	"net"
	"testing"
	"time"
)

func TestTimesKeepTheirFractionOfASecond(t *testing.T) {
	here, there := net.Pipe()
	defer here.Close()
	var got time.Time
	want := time.Unix(1_700_000_000, 123_456_789)
	go NewStream(there).Write(want)
	if err := NewStream(here).Read(&got); err != nil || !got.Equal(want) {
		t.Errorf("got %v and the error %v, want %v", got, err, want)
	}
}
