package show

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/api/apitype"
)

func TestApplyNeedsOneNamedInstanceThatStaysUp(t *testing.T) {
	for name, crashes := range map[string]bool{"it stays up": false, "it keeps crashing": true} {
		synctest.Test(t, func(t *testing.T) {
			var out strings.Builder
			began := time.Now()
			w := waitFor(&out, func(context.Context) (apitype.TreeStatus, error) {
				epoch := uint64(10 << 16)
				if crashes {
					epoch += uint64(time.Since(began).Seconds())
				}
				return apitype.TreeStatus{Name: "shop", Status: "degraded", Children: []apitype.ChildStatus{
					{Path: "shop/p", Supervisor: true, Status: "running"},
					{Path: "shop/p/a", Named: true, Status: "failed"},
					{Path: "shop/p/b", Named: true, Status: "backoff"},
					{Path: "shop/p/c", Named: true, Status: "running", Epoch: epoch},
				}}, nil
			})
			w.Index = 10
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			switch err := w.Settle(ctx, "shop"); {
			case crashes && (err == nil || !strings.Contains(err.Error(), "timed out")):
				t.Errorf("%s: got %v", name, err)
			case !crashes && (err != nil || time.Since(began) < w.Stable || !strings.Contains(out.String(), "1 of 3 instances serve")):
				t.Errorf("%s: got %v after %v:\n%s", name, err, time.Since(began), &out)
			}
		})
	}
}
