package cluster

import "testing"

func TestBestCandidate(t *testing.T) {
	for want, witnesses := range map[string][]witness{
		"newest term":  {{"long log", 2, 90}, {"newest term", 3, 10}},
		"longest log":  {{"longest log", 3, 11}, {"a", 3, 10}},
		"a: lowest id": {{"b", 3, 10}, {"a: lowest id", 3, 10}, {"c", 3, 10}},
	} {
		if got := bestCandidate(witnesses).id; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
