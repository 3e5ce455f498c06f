package textfile

import (
	"fmt"
	"strings"
	"testing"
)

func TestDecode(t *testing.T) {
	for data, want := range map[string]string{
		"": "", "\ufeff": "", "\xff\xfe": "", "ä": "ä", "\ufeffä": "ä", "\xff\xfe\xe4\x00": "ä", "\xfe\xff\x00\xe4": "ä", "\xe4": "\xe4",
		"\xff\xfe" + strings.Repeat("\x16\x4e", 5000): strings.Repeat("世", 5000),
	} {
		if got, err := Decode([]byte(data)); got != want || err != nil {
			t.Errorf("%.20q gives %.20q, %v; want %.20q", data, got, err, want)
		}
	}
	if _, err := Decode([]byte("a\nb\x00")); !strings.HasPrefix(fmt.Sprint(err), "line 2 has a zero byte") {
		t.Errorf("a zero byte gives %v", err)
	}
}
