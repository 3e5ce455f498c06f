package deploytest

import (
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
)

func TestMonitorJudgesTheOrderOfEvents(t *testing.T) {
	// Each event has a role, a version and what the process reports.
	for events, want := range map[string]rule{
		"migrate 1 starts, migrate 1 works, migrate 1 succeeds, web 1 starts, migrate 2 starts": "",

		"migrate 1 starts, migrate 1 works, migrate 1 stops":  migrationGoesOn,
		"migrate 1 starts, migrate 1 hangs, migrate 2 starts": oneMigration,
		"migrate 1 starts, migrate 2 starts, migrate 1 works": oneMigration,
		"migrate 1 starts, migrate 1 fails, worker 1 starts":  migrationFirst,
		"migrate 1 starts, migrate 1 succeeds, web 2 starts":  migrationFirst,
		"web 1 listens, web 2 listens, web 1 stops":           "",
		"web 1 listens, web 1 stops, web 2 listens":           noPause,
	} {
		j := newJudge(t.Context(), io.Discard)
		m := newMonitor(j, &visitors{judge: j, expected: steady})
		for event := range strings.SplitSeq(events, ",") {
			w := strings.Fields(event)
			form := url.Values{"role": {w[0]}, "version": {w[1]}, "process": {w[0] + w[1]}, "event": {w[2]}}
			m.ServeHTTP(httptest.NewRecorder(), &http.Request{Form: form})
		}
		if got := j.endHistory().Broken; got != want {
			t.Errorf("%s: the broken rule is %q, want %q", events, got, want)
		}
	}
}
