package problems

import "testing"

func TestRetriesKeepTheTimeOfTheFirst(t *testing.T) {
	for _, file := range []string{
		"{name: shop, on_exhausted: {retry_after: 30s}, children: [{id: a, run: x, max_restarts: 0}]}",
		"{name: shop, children: [{id: a, run: x, max_restarts: 0, on_exhausted: {retry_after: 30s}}]}",
	} {
		w := newWorld(t)
		w.do("apply "+file, "crash shop/a")
		first := w.overview().Problems[0]
		w.do("wait 31s", "crash shop/a")
		if later := w.overview().Problems[0]; later.ID != first.ID || !later.Since.Equal(first.Since) {
			t.Errorf("%s since %v has become %s since %v", first.ID, first.Since, later.ID, later.Since)
		}
	}
}
