package show

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/view"
)

func TestStatusShowsOutputOfFailedUpdateOnce(t *testing.T) {
	const why = `shop/a failed (exit code 1), and wrote "File \"a.py\", line 1 | import x\x1b | ImportError"`
	problem := view.Problem{Kind: view.UpdateHalted, Severity: view.Act, Path: "shop", Cause: why}
	withLog := problem
	withLog.Output = []string{`File "a.py", line 1`, "import x\x1b", "ImportError"}
	tr := rolls("halted", 0, why)
	tr.Children[0].Status, tr.Children[0].Reason = "failed", why+": it stays down"
	for _, problems := range [][]view.Problem{nil, {problem}, {withLog}} {
		var b strings.Builder
		StatusWith(&b, apitype.Status{Trees: []apitype.TreeStatus{tr}}, view.Overview{Sentence: "A sentence.", Problems: problems}, Style{})
		out := b.String()
		if strings.Count(out, "ImportError") != 1 || !strings.Contains(out, "output: File \"a.py\", line 1\n") || strings.Contains(out, "\x1b") {
			t.Errorf("with the problems %+v:\n%s", problems, out)
		}
	}
}
