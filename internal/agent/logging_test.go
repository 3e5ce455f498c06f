package agent_test

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/agent"
	"github.com/selfware/selfware/internal/test/simtest/simproc"
	"github.com/selfware/selfware/internal/wire/link"
)

// TestStartsAndEndsAreLogged: one line says that a child has started and why, one how it ended. Only a
// failure is a warning.
func TestStartsAndEndsAreLogged(t *testing.T) {
	bubble(t, func(t *testing.T, n *node) {
		var out bytes.Buffer
		n.world.Script("crashes", simproc.Script{Exit: true, ExitAfter: time.Second, Code: 3})
		n.world.Script("finishes", simproc.Script{Exit: true, ExitAfter: 2 * time.Second})
		p := n.run(func(c *agent.Config) {
			c.Logger = slog.New(slog.NewTextHandler(&out, &slog.HandlerOptions{ReplaceAttr: func(_ []string, a slog.Attr) slog.Attr {
				if a.Key == slog.TimeKey || a.Key == "pid" {
					return slog.Attr{}
				}
				return a
			}}))
			c.End = n.endChildren
		}).connect(1, 1, run("crashes", 1), run("finishes", 1), run("stays", 1), run("last", 1))
		for range 6 {
			p.event()
		}
		p.send(link.Down{Term: 1, Index: 2, Orders: []link.Order{halt("stays", 1), halt("unknown", 1)}})
		p.event()
		p.event()
		n.halt()
		for _, want := range []string{
			`level=INFO msg="child started" path=crashes why=initial`,
			`level=WARN msg="child ended" path=crashes how="exit code 3"`,
			`level=INFO msg="child ended" path=finishes how="exit code 0"`,
			`level=INFO msg="child ended" path=stays how="killed by SIGTERM, on request"`,
			`level=INFO msg="child ended" path=last how="killed by SIGTERM, on request"`, // with the node
		} {
			if strings.Count("\n"+out.String(), "\n"+want+"\n") != 1 {
				t.Errorf("the log does not have one line %s", want)
			}
		}
		if strings.Contains(out.String(), `"child ended" path=unknown`) {
			t.Error("there is a line about a child that did not run")
		}
		if t.Failed() {
			t.Log("\n" + out.String())
		}
	})
}
