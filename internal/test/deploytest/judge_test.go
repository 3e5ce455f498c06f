package deploytest

import (
	"context"
	"fmt"
	"io"
	"log"
	"sync"
	"time"
)

// rule is a part of one of the rules in the package comment. Each part is counted by itself.
type rule string

const (
	uploadsStay      rule = "1: every instance reads every confirmed upload"
	noPause          rule = "2: the site does not pause if nothing stops first"
	shortPause       rule = "2: a pause lasts only for a restart, a move or a restore"
	versionServes    rule = "3: after a deploy has succeeded, its version serves"
	outageIsReported rule = "3: status --check fails after 90 s of downtime"
	migrationGoesOn  rule = "4: no deploy or rollback interrupts a migration"
	oneMigration     rule = "4: two runs of a migration do not overlap"
	migrationFirst   rule = "4: a version starts after its migration has succeeded"
	repairWorks      rule = "5: the advice and a corrected commit bring the site back"
	repeatIsIdle     rule = "6: a repeated apply restarts nothing"
	upgradeIsIdle    rule = "6: an upgrade, and an unchanged apply after it, restart nothing"
	filesStay        rule = "7: a volume has the files that its service left"
	filesAreRestored rule = "7: a restored volume has the files of its backup"
	rowsStay         rule = "7: the database keeps its confirmed rows"
	updateIsUndone   rule = "8: an update that breaks a service that served is rolled back, or halted as the manual says"
	revertWorks      rule = "8: a halted update offers a rollback, which brings the site back"
	codeIsSafe       rule = "9: --safe accepts a change of only the code"
	scriptIsRefused  rule = "10: a script that lacks a variable or drops the uploads is refused"
	// commandWorks keeps a binary that refuses everything from passing.
	commandWorks rule = "0: a valid command succeeds"
)

var allRules = []rule{
	commandWorks, uploadsStay, noPause, shortPause, versionServes, outageIsReported,
	migrationGoesOn, oneMigration, migrationFirst, repairWorks, repeatIsIdle, upgradeIsIdle,
	filesStay, filesAreRestored, rowsStay, updateIsUndone, revertWorks, codeIsSafe, scriptIsRefused,
}

// verdict is the result of one history.
type verdict struct {
	Judged       map[rule]int
	StepsPassed  int
	LongestPause time.Duration
	Broken       rule // empty if the history has passed
	Evidence     string
	// IsBeforeUpgrade is true as long as all nodes run the previous version.
	IsBeforeUpgrade bool
}

// judge keeps the verdict. The first broken rule cancels ctx, so that all commands and waits return at once.
type judge struct {
	*log.Logger // the story of the history
	ctx         context.Context
	cancel      context.CancelFunc

	mu      sync.Mutex
	verdict verdict
}

func newJudge(ctx context.Context, story io.Writer) *judge {
	j := &judge{Logger: log.New(story, "", log.Ltime|log.Lmicroseconds), verdict: verdict{Judged: make(map[rule]int)}}
	j.ctx, j.cancel = context.WithCancel(ctx)
	return j
}

// require judges a rule once.
func (j *judge) require(r rule, holds bool, evidence string) {
	j.updateVerdict(func(v *verdict) {
		v.Judged[r]++
		if !holds {
			v.Broken, v.Evidence = r, evidence
			j.Printf("BROKEN: rule %s: %s", r, evidence)
			j.cancel()
		}
	})
}

// updateVerdict calls update, unless the history is over.
func (j *judge) updateVerdict(update func(*verdict)) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.ctx.Err() == nil {
		update(&j.verdict)
	}
}

func (j *judge) endHistory() verdict {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.cancel()
	return j.verdict
}

// waitUntil reports whether a condition came to hold within limit. Unlike package poll, it ends with the history.
func (j *judge) waitUntil(limit time.Duration, holds func() bool) bool {
	for began := time.Now(); !holds(); {
		if time.Since(began) > limit {
			return false
		}
		select {
		case <-time.After(min(100*time.Millisecond+time.Since(began)/10, time.Second)):
		case <-j.ctx.Done():
			return false
		}
	}
	return true
}

func (v verdict) String() string { return fmt.Sprintf("rule %s\n%s", v.Broken, v.Evidence) }
