package problems

import (
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/wire/nodereport"
	"github.com/selfware/selfware/internal/wire/notice"
)

// reportLiveness makes n1 send a notice about the current run of shop/a, which no script can name.
func (w *world) reportLiveness(kind notice.Kind, detail string, children ...nodereport.ChildUsage) {
	n := notice.Notice{Kind: kind, Subject: "shop/a", Detail: detail}
	w.M.View(func(v fsm.View) {
		_, o, _ := v.Order(n.Subject)
		n.Epoch = uint64(o.Epoch)
	})
	w.r.Nodes = map[string]NodeReport{"id-n1": {Notices: []notice.Notice{n}, Children: children}}
}

func TestHungChildIsListedFromItsNotice(t *testing.T) {
	w := newWorld(t)
	w.do("apply {name: shop, children: [{id: a, run: x, nodes: [n1]}]}", "not-ready shop/a")
	const reason = "its liveness check failed: 503"
	w.reportLiveness(notice.Unhealthy, reason, nodereport.ChildUsage{Path: "shop/a", NotReady: reason, ReadyUntil: time.Unix(1, 0)})
	if got := strings.Join(w.do("list"), "\n"); !strings.Contains(got, reason) || strings.Contains(got, "restart") {
		t.Errorf("got %s", got)
	}
	w.do("restart shop/a")
	if got := w.overview(); len(got.Problems) > 0 {
		t.Errorf("the report about the previous run gives %+v", got.Problems)
	}
}
