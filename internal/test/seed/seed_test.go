package seed

import "testing"

func TestParse(t *testing.T) {
	for value, want := range map[string]uint64{"": fixed, "7": 7} {
		if got, err := parse(value); got != want || err != nil {
			t.Errorf("parse(%q) = %d, %v; want %d", value, got, err, want)
		}
	}
	for _, value := range []string{"0", "-1", "new"} {
		if _, err := parse(value); err == nil {
			t.Errorf("parse(%q) is accepted", value)
		}
	}
	drawn := make(map[uint64]bool)
	for range 5 {
		seed, _ := parse("fresh")
		drawn[seed] = true
	}
	if len(drawn) < 2 {
		t.Errorf("five fresh seeds are all the same: %v", drawn)
	}
}
