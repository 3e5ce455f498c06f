package show

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
)

func TestTimeoutNamesAStuckRollback(t *testing.T) {
	stuck := &settlingTree{tree: apitype.TreeStatus{Name: "shop", Rollout: &apitype.Rollout{Status: "reverting", Why: "it answered 500"}}}
	text := stuck.timeoutError("the time is up").Error()
	if strings.Contains(text, "stays applied") || !strings.Contains(text, "the cause of the rollback: it answered 500") {
		t.Errorf("the report is:\n%s", text)
	}
}
