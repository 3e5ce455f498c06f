package inspect

import "testing"

func TestLogPositions(t *testing.T) {
	for text, want := range map[string]bool{"0": true, "12": true, "12.3": true, "": false, "x": false, "12.": false, "-1": false, "1.2.3": false} {
		if isLogPosition(text) != want {
			t.Errorf("position %q: want %v", text, want)
		}
	}
}
