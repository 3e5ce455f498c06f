package bench

import (
	"io"
	"net/http"
	"testing"
	"time"
)

func TestSilenceOutcome(t *testing.T) {
	const ms = time.Millisecond
	o := silenceOutcome{began: 100 * ms, complete: 110 * ms, requests: []pageRequest{
		{http.MethodGet, singleSite, 104 * ms, 105 * ms, nil}, // the node could still answer
		{http.MethodGet, singleSite, 120 * ms, 130 * ms, io.EOF},
		{http.MethodGet, tripleSite, 120 * ms, 150 * ms, nil},
		{http.MethodGet, singleSite, 140 * ms, 400 * ms, nil},
		{http.MethodGet, singleSite, 290 * ms, 300 * ms, nil},
		{http.MethodPost, tripleSite, 90 * ms, 900 * ms, nil},
	}}
	if got := o.downtime(); got != 200*ms {
		t.Errorf("the downtime is %v, want 200ms", got)
	}
	if triple, both := o.slowestGet(tripleSite), o.slowestGet(singleSite, tripleSite); triple != 30*ms || both != 260*ms {
		t.Errorf("the slowest GETs took %v and %v, want 30ms and 260ms", triple, both)
	}
	if got := o.countFailures(); got != 1 {
		t.Errorf("%d requests failed, want 1", got)
	}
}
