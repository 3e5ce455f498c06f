package deploytest

import (
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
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

func TestVolumeAllowsOnlyUploads(t *testing.T) {
	left := files{"logo.png": "edit 1", "emptied": "", "notes.txt": ""}
	for _, c := range []struct {
		name        string
		now         files
		differences int
	}{
		{"unchanged", left, 0},
		{"a visitor uploads", files{"logo.png": "edit 1", "emptied": "", "notes.txt": "", "4": "4"}, 0},
		{"tracked files return", files{"logo.png": "edit 1", "emptied": fromGit, "deleted": fromGit, "notes.txt": ""}, 2},
		{"a tracked file replaces an edit", files{"logo.png": fromGit, "emptied": "", "notes.txt": ""}, 1},
		{"an empty file is lost", files{"logo.png": "edit 1", "emptied": ""}, 1},
		{"other files appear", files{"logo.png": "edit 1", "emptied": "", "notes.txt": fromGit, "new": ""}, 2},
	} {
		var m volumeModel
		m.recordFiles(left)
		if got := m.listDifferences(c.now); len(got) != c.differences {
			t.Errorf("%s: got %q, want %d differences", c.name, got, c.differences)
		}
	}
}

func TestRestoreMayBringALaterStateOnlyAfterAnotherBackup(t *testing.T) {
	saved, later := files{"notes.txt": "edit 1"}, files{"notes.txt": "edit 2"}
	for latestRun, want := range map[uint64]int{7: 1, 8: 0} {
		var m volumeModel
		m.recordFiles(saved)
		m.recordBackup(7)
		m.recordFiles(later)
		m.expectRestore(latestRun)
		if got := m.listDifferences(later); len(got) != want || len(m.listDifferences(saved)) > 0 {
			t.Errorf("after run %d: got %q, want %d differences", latestRun, got, want)
		}
	}
}

func TestSkippedHistoriesCountForUnjudgedRules(t *testing.T) {
	s := search{begun: suiteSize, played: suiteSize - 1, judged: make(map[rule]int)}
	for _, r := range allRules {
		s.judged[r] = 1
	}
	s.judged[rowsStay], s.judged[upgradeIsIdle] = 0, 0
	if got := s.listUnjudged(false); !slices.Equal(got, []rule{rowsStay}) {
		t.Errorf("without upgrades: got %q", got)
	}
	if got := s.listUnjudged(true); !slices.Equal(got, []rule{upgradeIsIdle, rowsStay}) {
		t.Errorf("with upgrades: got %q", got)
	}
}

func TestUpgradeMovesBeforeAFailureOfThePreviousVersion(t *testing.T) {
	steps, err := parseSteps("commit; restart db; backup; upgrade hold; upgrade")
	check(t, err)
	if got := formatSteps(moveUpgradeBefore(steps, 1)); got != "commit; upgrade hold; restart db; backup; upgrade" {
		t.Errorf("got %q", got)
	}
	if got := moveUpgradeBefore(steps, 3); got != nil {
		t.Errorf("the upgrade has moved before itself: %q", got)
	}
}
