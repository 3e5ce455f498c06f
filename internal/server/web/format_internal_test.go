package web

import "testing"

func TestMeasurementHasNoTrailingZero(t *testing.T) {
	for value, want := range map[float64]string{0: "0", 0.04: "0", 1.94: "1.9", 1.98: "2", 2: "2", 9.97: "10", 10.46: "10"} {
		if got := formatMeasurement(value); got != want {
			t.Errorf("%v is shown as %q, want %q", value, got, want)
		}
	}
}
