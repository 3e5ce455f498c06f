package logs

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
)

func TestMergedLogsAreBounded(t *testing.T) {
	p, line := logPrinter{buffering: true}, pathLine{Path: "mill/a", LogLine: apitype.LogLine{Text: strings.Repeat("x", 1<<20)}}
	for mib := 1; mib <= maxBufferedBytes>>20; mib++ {
		if err := p.printOrBuffer(line); (err != nil) != (mib == maxBufferedBytes>>20) {
			t.Fatalf("at %d MiB: %v", mib, err)
		}
	}
}
