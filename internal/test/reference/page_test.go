package reference

import "testing"

func TestProse(t *testing.T) {
	for text, want := range map[string]string{
		"wait up to max_seconds, or --wait; see sd_notify(3)":  "wait up to `max_seconds`, or `--wait`; see `sd_notify(3)`",
		"a `DIR_X` with SIGTERM, SELFWARE_NODE and min-uptime": "a `DIR_X` with `SIGTERM`, `SELFWARE_NODE` and min-uptime",
		"X_SELFWARE=finish, or STATUS= and shop/web/*, too":    "`X_SELFWARE=finish`, or `STATUS=` and `shop/web/*`, too",
		"SELFWARE_*, which nobody sets (a -- b)":               "`SELFWARE_*`, which nobody sets (a -- b)",
	} {
		if got := Prose(text); got != want {
			t.Errorf("%q\nbecomes %q\nwant    %q", text, got, want)
		}
	}
}
