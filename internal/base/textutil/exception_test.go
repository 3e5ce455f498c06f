package textutil

import "testing"

func TestIsExceptionLine(t *testing.T) {
	for line, want := range map[string]bool{
		"KeyError: 'DATABASE_URL'":                  true,
		"AssertionError":                            true,
		"java.io.IOException: disk full":            true,
		"TypeError [ERR_INVALID_ARG_TYPE]: no path": true,
		"panic: assignment to entry in nil map":     true,
		"thread 'main' panicked at src/main.rs:2:5": true,
		"thread 3 has started":                      false,
		"no Error: in this line":                    false,
		"    raise KeyError":                        false,
		"":                                          false,
	} {
		if got := IsExceptionLine(line); got != want {
			t.Errorf("%q: got %v", line, got)
		}
	}
}
