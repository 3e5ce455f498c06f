package main

import "testing"

func TestTokenFilesOfWindows(t *testing.T) {
	for _, saved := range []string{"sw", "\ufeffsw", "\xff\xfes\x00w\x00", "\xfe\xff\x00s\x00w"} {
		if got := stripBOMAndUTF16(saved); got != "sw" {
			t.Errorf("%q is read as %q", saved, got)
		}
	}
}
