package volumes

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
)

func TestPromoteWarnsOfCopiesThatCannotBeKept(t *testing.T) {
	full := &apitype.VolumeMirror{Copies: &apitype.KeptCopies{NoRoomOn: []string{"n1"}}}
	volumes := []apitype.Volume{
		{Name: "t/wal", User: "t/db", Mirror: &apitype.VolumeMirror{}}, {Name: "t/data", User: "t/db", Mirror: full}, {Name: "t/other", User: "t/web", Mirror: full},
	}
	if got := warnOfOverwrittenCopies(volumes, "t/wal", "n2"); !strings.HasPrefix(got, "warning: n1 has no room to keep its copy of t/data, so") {
		t.Errorf("got the warning %q", got)
	}
	if got := warnOfOverwrittenCopies(volumes, "t/wal", "n1"); got != "" {
		t.Errorf("the promoted node needs no room, but got %q", got)
	}
}
