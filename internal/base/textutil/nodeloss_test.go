package textutil

import "testing"

func TestPastNodeLoss(t *testing.T) {
	for reason, want := range map[string]string{
		"silent for 1.036s":                     "it was declared lost after 1.036s without an answer",
		"silent for 1.036s, and dead by gossip": "it was declared lost after 1.036s without an answer",
		"no session for 30s":                    "it was declared lost after 30s without a connection to the leader",
		"its agent ended 2s ago":                "its agent ended 2s before it was declared lost",
		"asked to leave by ann":                 "asked to leave by ann",
		"":                                      "",
	} {
		if got := PastNodeLoss(reason); got != want {
			t.Errorf("%q: got %q, want %q", reason, got, want)
		}
	}
}
