package metrics

import (
	"encoding/json"
	"regexp"
	"slices"
	"testing"
)

func TestRulesAndBoardUseRegisteredNames(t *testing.T) {
	labels := map[string][]string{"selfware_dashboard": nil} // an external label
	for _, f := range All() {
		suffixes := []string{""}
		if f.Type == TypeHistogram {
			suffixes = []string{"_bucket", "_sum", "_count"}
		}
		for _, suffix := range suffixes {
			labels[f.Name+suffix] = append([]string{"cluster", "instance"}, f.Labels...)
		}
	}
	rules, board := read(t, "../../../deploy/prometheus/selfware.rules.yaml"), read(t, "../../../deploy/grafana/selfware.json")
	uses := regexp.MustCompile(`(selfware_\w+)(\{[^}]*\})?`).FindAllStringSubmatch(rules+board, -1)
	if len(uses) == 0 || !json.Valid([]byte(board)) {
		t.Error("no metric is used, or the board is no JSON")
	}
	for _, use := range uses {
		has, known := labels[use[1]]
		for _, matcher := range regexp.MustCompile(`[{,] *(\w+)`).FindAllStringSubmatch(use[2], -1) {
			known = known && slices.Contains(has, matcher[1])
		}
		if !known {
			t.Errorf("there is no %s", use[0])
		}
	}
}
