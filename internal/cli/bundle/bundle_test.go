package bundle

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/doctor"
)

func TestFilter(t *testing.T) {
	f := newFilter()
	f.allowNames("zoo/yak", "yakd")
	f.redactValue("pin=918273")
	for text, want := range map[string]string{
		"zoo/yak failed (exit code 3): restart it after 1m2.5s":                   "",
		`cannot start "yakd": permission denied`:                                  "",
		"2026-12-25T04:45:13.123456789Z dial tcp [fd00::a]:7401 10.0.0.1:7401 ×4": "",
		`and wrote "the key is open sesame`:                                       "and wrote ‹22›",
		"GET http://admin:admin@localhost/ answers 500":                           "GET ‹29› answers 500",
		"key=hunter2 open-sesame 918273 4111111111111111 \x1b пароль":             "key=‹7› ‹11› ‹6› ‹16› ‹1› ‹12›",
	} {
		if want == "" {
			want = text
		}
		if got := f.redactText(text); got != want {
			t.Errorf("%q\n got %q\nwant %q", text, got, want)
		}
	}
	for line, want := range map[string]string{
		`level=WARN msg="child ended" why="it wrote \"admin\"" key=hunter2`: `level=WARN msg="child ended" why="it wrote ‹5›" key=‹7›`,
		`{"msg":"child ended","pid":7,"why":"hunter2"}`:                     `{"msg":"child ended","pid":7,"why":"‹7›"}`,
		`cannot use "admin"`: `cannot use ‹5›`,
	} {
		if got := f.redactLog(line + "\n"); got != want+"\n" {
			t.Errorf("%s\n got %swant %s", line, got, want)
		}
	}
}

// crowd is a cluster without a state, whose nodes all have the same log.
func crowd(nodes int, log string) Config {
	cfg := Config{
		State:    func() (State, error) { return nil, errors.New("damaged") },
		Doctor:   func(context.Context) []doctor.Finding { return nil },
		Progress: io.Discard,
		Details: func(ctx context.Context, node string, _ bool) (doctor.NodeDetails, error) {
			if node == "hangs" {
				<-ctx.Done()
			}
			return doctor.NodeDetails{Log: log}, ctx.Err()
		},
	}
	for i := range nodes {
		cfg.Nodes = append(cfg.Nodes, fmt.Sprint("n", i))
	}
	return cfg
}

func TestLimits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var progress strings.Builder
		cfg := crowd(doctor.MaxNodes+1, "node runs\n")
		cfg.Nodes[0], cfg.Children, cfg.Progress = "hangs", []string{"../loud"}, &progress
		cfg.Logs = func(_ context.Context, _ string, each func(apitype.LogLine) error) (err error) {
			for i := 0; i < 32 && err == nil; i++ {
				err = each(apitype.LogLine{Text: strings.Repeat("x", 1<<20)})
			}
			return err
		}
		b := Collect(t.Context(), cfg)
		if took := time.Since(b.made); took != nodeTimeout || !strings.HasPrefix(progress.String(), "1s: waiting for node hangs (1 of 67 left)\n") {
			t.Errorf("it takes %v, and says %q", took, progress.String())
		}
		for _, want := range []string{"node hangs: no answer within 2s", "nodes n64: a bundle has at most 64", "the state: damaged", "truncated after 16 MiB", "node-n63/log.txt", "logs/..+loud.txt"} {
			if !strings.Contains(string(b.files["MANIFEST"]), want) {
				t.Errorf("no %q in\n%s", want, b.files["MANIFEST"])
			}
		}
	})
}

// BenchmarkLargest filters and packs the longest logs of the most nodes.
func BenchmarkLargest(b *testing.B) {
	const line = `time=2026-12-25T04:45:13.123Z level=WARN msg="child ended" node=n1 part=agent path=shop/web/api pid=4711 why="exit code 3"` + "\n"
	for b.Loop() {
		if err := Collect(b.Context(), crowd(doctor.MaxNodes, strings.Repeat(line, 10_000))).Pack(io.Discard); err != nil {
			b.Fatal(err)
		}
	}
}
