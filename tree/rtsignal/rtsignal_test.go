package rtsignal

import (
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

func TestNamesAreThoseOfKill(t *testing.T) {
	out, err := exec.Command("bash", "-c", "kill -l {34..64}").Output()
	names := strings.Fields(string(out))
	if err != nil || len(names) != Max-Min+1 {
		t.Skipf("no bash with glibc: %q, %v", out, err)
	}
	for i, name := range names {
		if n := Min + i; Name(n) != "SIG"+name || Number(name) != n || Number("SIG"+name) != n {
			t.Errorf("%d is %s, and %s is %d", n, Name(n), name, Number(name))
		}
	}
}

func FuzzNumber(f *testing.F) {
	for name := range strings.FieldsSeq("RTMIN+0 SIGRTMIN+30 RTMIN+31 RTMAX-30 RTMAX+1 RTMIN-1 RTMIN+ RTMIN++1 RTMIN+-1 RTMIN+01 TERM") {
		f.Add(name)
	}
	pattern := regexp.MustCompile(Pattern)
	f.Fuzz(func(t *testing.T, name string) {
		if n := Number(name); pattern.MatchString(name) != (n != 0) || Number(Canonical(name)) != n {
			t.Fatalf("%q is %d, %q", name, n, Canonical(name))
		}
	})
}
