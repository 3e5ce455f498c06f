package simulate

import (
	"strings"
	"testing"
)

func TestExplainSaysThatTheRetriesOfATreeSlowDown(t *testing.T) {
	all, err := Explain(parse(t, "edition: 2\nname: shop\nstrategy: one_for_all\non_exhausted: {retry_after: 30s, max: 5m}\nchildren: [{id: a, run: a}]"), "")
	if err != nil || !strings.HasSuffix(all[0].End, "doubles up to 5m0s") {
		t.Errorf("got %+v, %v", all, err)
	}
}

func TestExplainFollowsRetriesToTheLongestDelay(t *testing.T) {
	all, err := Explain(parse(t, "edition: 2\nname: shop\nchildren: [{id: a, run: a, on_exhausted: {retry_after: 30s, max: 5m}}]"), "")
	if err != nil || !strings.Contains(all[0].End, "repeats every 5m0s") {
		t.Errorf("got %+v, %v", all, err)
	}
}
