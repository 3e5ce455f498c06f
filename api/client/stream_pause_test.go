package client

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestAPauseOfTheReaderIsNoSilence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := activityReader{strings.NewReader("line"), time.AfterFunc(maxSilence, func() { t.Error("the stream was closed") })}
		if _, err := r.Read(make([]byte, 1)); err != nil {
			t.Fatal(err)
		}
		time.Sleep(2 * maxSilence)
	})
}
