package colors

import "testing"

func TestRemove(t *testing.T) {
	for output, want := range map[string]string{
		"\x1b[32mINFO\x1b[0m listening":                    "INFO listening",
		"\x1b[1;38;5;196ma\x1b[m \x1b[38:2::1:2:3mb":       "a b",
		"\x1b[2Jclears \x1b]0;title\a and \x1b[31 cut":     "\x1b[2Jclears \x1b]0;title\a and \x1b[31 cut",
		"a \x1b[01;31m\x1b[Kgrep\x1b[m\x1b[K b":            "a grep b",
		"\x1b[31mtput\x1b(B\x1b[m \x1b[1mrxvt\x1b[m\x1b(B": "tput rxvt",
		"10%\x1b[K and \x1b(B alone":                       "10%\x1b[K and \x1b(B alone",
		`rate(x [5m]) and \x1b[31m as text`:                `rate(x [5m]) and \x1b[31m as text`,
	} {
		if got := Remove(output); got != want {
			t.Errorf("Remove(%q) = %q, want %q", output, got, want)
		}
	}
}

func TestRemoveFromReason(t *testing.T) {
	for reason, want := range map[string]string{
		`a failed, and wrote "\x1b[31mERROR\x1b[0m x\x1b[2J"`:          `a failed, and wrote "ERROR x\x1b[2J"`,
		`a failed, and wrote "\x1b[31mcut sho`:                         `a failed, and wrote "cut sho`,
		`a failed, and wrote "\\x1b[31m as text, \\\x1b[31mred"`:       `a failed, and wrote "\\x1b[31m as text, \\red"`,
		`before_start failed, and wrote "[31mERROR [0m no table"`:      `before_start failed, and wrote "ERROR no table"`,
		`before_start failed, and wrote "bad query rate(x [5m])"`:      `before_start failed, and wrote "bad query rate(x [5m])"`,
		`a failed, and wrote "\x1b[01;31m\x1b[Kx\x1b[m\x1b[K y\x1b[K"`: `a failed, and wrote "x y\x1b[K"`,
		`a failed, and wrote "\x1b[31mERROR\x1b(B\x1b[m x"`:            `a failed, and wrote "ERROR x"`,
		`before_start failed, and wrote "[01;31m [Kx [m [K y"`:         `before_start failed, and wrote "x y"`,
		`before_start failed, and wrote "[31mERROR (B [m x"`:           `before_start failed, and wrote "ERROR x"`,
		`before_start failed, and wrote "[31mERROR [0m [Kafka]"`:       `before_start failed, and wrote "ERROR [Kafka]"`,
		`paused by ann: \x1b[31m`:                                      `paused by ann: \x1b[31m`,
	} {
		if got := RemoveFromReason(reason); got != want {
			t.Errorf("RemoveFromReason(%q) = %q, want %q", reason, got, want)
		}
	}
}
