package main

import "testing"

func TestOnlyAFileWithoutEditionGetsAdvice(t *testing.T) {
	const file = "name: shop\nchildren: [{id: a, run: ./a, env: {edition: 2}}]\n"
	for line, want := range map[string]bool{"": true, "# edition: 2": true, "edition: 1": false, "edition: 2": false} {
		if got := lacksEdition(file + line); got != want {
			t.Errorf("with %q: got %v, want %v", line, got, want)
		}
	}
}
