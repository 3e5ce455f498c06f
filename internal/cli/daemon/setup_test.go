//go:build linux && !clientonly

package daemon

import "testing"

func TestCPUAndMemory(t *testing.T) {
	for text, want := range map[string]int64{"": 0, "4": 4000, "0.5": 500, "1500m": 1500, "x": -1, "-1": -1, "0": -1, "1e30": -1, "NaN": -1} {
		if got, err := parseCPU(text); want < 0 && err == nil || want >= 0 && (err != nil || got != want) {
			t.Errorf("cpu %q: got %d, %v; want %d", text, got, err, want)
		}
	}
	for text, want := range map[string]int64{
		"": 0, "1000": 1000, "8GiB": 8 << 30, "1.5Mi": 3 << 19, "2G": 2e9, "1KB": 1000, "512 MiB": 512 << 20,
		"GiB": -1, "-1": -1, "0": -1, "9999999TiB": -1, "1QiB": -1,
	} {
		if got, err := parseMemory(text); want < 0 && err == nil || want >= 0 && (err != nil || got != want) {
			t.Errorf("memory %q: got %d, %v; want %d", text, got, err, want)
		}
	}
}
