package cli

import "testing"

func TestNotifyReadsFilesAsWindowsSavesThem(t *testing.T) {
	t.Parallel()
	const url = "http://127.0.0.1:9/hook\r\n"
	l, wide := startLive(t, nil), "\xff\xfe"
	for _, r := range url {
		wide += string(r) + "\x00"
	}
	for _, text := range []string{"\ufeff" + url, wide} {
		if r := runBinary(t, l.dir, text, "notify", "set", "--format", "json", "--data", l.data); r.code != 0 {
			t.Errorf("%q: %s", text, r.err)
		}
	}
}
