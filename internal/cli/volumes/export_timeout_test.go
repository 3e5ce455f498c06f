package volumes

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
)

// sleepingWriter takes this long for each write.
type sleepingWriter time.Duration

func (d sleepingWriter) Write(p []byte) (int, error) {
	<-time.After(time.Duration(d)) // virtual time
	return len(p), nil
}

func TestExportTimesOutOnlyWithoutDataAndCluster(t *testing.T) {
	for name, c := range map[string]struct {
		silence, write, outage time.Duration
		want                   string
	}{
		"no quorum":         {time.Hour, 0, time.Hour, "no data has arrived for 30s: no leader"},
		"a long snapshot":   {time.Hour, 0, 0, "<nil>"},
		"a short outage":    {time.Hour, 0, 20 * time.Second, "<nil>"},
		"data still comes":  {20 * time.Second, 0, time.Hour, "<nil>"},
		"the reader pauses": {0, time.Hour, time.Hour, "<nil>"},
	} {
		synctest.Test(t, func(t *testing.T) {
			began, w := time.Now(), &exportWriter{w: sleepingWriter(c.write)}
			download := func(ctx context.Context) error {
				for i := 0; i < 5 && wait.Sleep(ctx, c.silence); i++ {
					fmt.Fprint(w, "data")
				}
				return ctx.Err()
			}
			check := func(context.Context) error {
				if time.Since(began) < c.outage {
					return errors.New("no leader")
				}
				return nil
			}
			if err := w.downloadWithTimeout(t.Context(), download, check); fmt.Sprint(err) != c.want {
				t.Errorf("%s: got %v, want %s", name, err, c.want)
			}
		})
	}
}
