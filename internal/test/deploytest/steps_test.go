package deploytest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// stepsPerHistory is small, so that the steps of a failure are easy to read.
const stepsPerHistory = 10

// step is a verb and its words, as the package comment describes them.
type step []string

func (s step) String() string { return strings.Join(s, " ") }

func (s step) has(word string) bool { return slices.Contains(s[1:], word) }

// valueOf returns the value of the first word "key=value", or "".
func (s step) valueOf(key string) string {
	for _, word := range s {
		if value, ok := strings.CutPrefix(word, key+"="); ok {
			return value
		}
	}
	return ""
}

// service returns the service that a step is aimed at.
func (s step) service() string {
	for _, service := range []string{"db", "worker", "side"} {
		if s.has(service) {
			return service
		}
	}
	return "web"
}

// The words of projects and commits. A word that is listed twice is drawn twice as often.
var (
	projectWords = strings.Fields("site=url site=port side=none side=works side=fails health=off health=on " +
		"database=named database=folder revert=on revert=off")
	everydayWords = strings.Fields("code code setting db url back back")
	uploadsWords  = strings.Fields("uploads=none uploads=none uploads=named uploads=named uploads=folder " +
		"uploads=folder uploads=folder uploads=own")
	trackWords = strings.Fields("track=logo.png track=avatars/0.png track=2")
	dataWords  = strings.Fields("data=app.db-wal data=app.db-wal data=app.db-wal data=trade-journal")
	formWords  = strings.Fields("replicas=none replicas=1 replicas=2 replicas=3 order=none order=start_first " +
		"order=start_first order=stop_first worker=shares worker=shares worker=apart backups=on backups=off")
	faultWords     = strings.Fields("web=crashes web=hangs web=errors web=slow migration=fails migration=hangs")
	meanwhileWords = strings.Fields("meanwhile=commit meanwhile=rollback meanwhile=scale meanwhile=loss")
)

// operations are the steps other than commits. Some come with the step that makes them possible.
var operations = []string{
	"rollback", "rollback", "scale to=1", "scale to=2", "scale to=3", "secret", "secret", "staging", "backup; staging",
	"backup", "restore web", "backup; restore web", "backup; restore db", "drain web", "drain web", "drain db",
	"lose web", "lose db late", "backup; lose web restore", "backup; lose db restore",
	"stop web; start", "stop db; start", "backup; stop db; restore db", "stop worker", "start",
	"restart web", "restart db", "restart all", "reboot web", "reboot db",
}

func parseSteps(text string) (steps []step, err error) {
	known := slices.Concat(projectWords, everydayWords, uploadsWords, trackWords, dataWords, formWords, faultWords, meanwhileWords,
		strings.Fields("migration=slow side=reruns late fix web worker side all restore to=1 to=2 to=3 hold old from=1 from=2 from=3"))
	for part := range strings.SplitSeq(text, ";") {
		s := step(strings.Fields(part))
		if len(s) == 0 || verbs[s[0]] == nil {
			return nil, fmt.Errorf("%q is not a step", part)
		}
		for _, word := range s[1:] {
			if !slices.Contains(known, word) {
				return nil, fmt.Errorf("the step %q has the unknown word %q", s, word)
			}
		}
		steps = append(steps, s)
	}
	return steps, nil
}

func formatSteps(steps []step) string {
	var parts []string
	for _, s := range steps {
		parts = append(parts, s.String())
	}
	return strings.Join(parts, "; ")
}

// dice draws the parts of a history.
type dice struct{ *rand.Rand }

// drawWord returns one of the words with a chance of percent, and otherwise nothing.
func (d dice) drawWord(percent int, words ...string) []string {
	if d.IntN(100) >= percent {
		return nil
	}
	return []string{words[d.IntN(len(words))]}
}

// drawHistory returns the steps of a seed. They do not depend on what a cluster does, so all binaries get the same.
func drawHistory(seed uint64) []step {
	d := dice{rand.New(rand.NewPCG(seed, 0))}
	steps := d.drawBeginning()
	for len(steps) < stepsPerHistory {
		if d.IntN(5) == 0 {
			steps = append(steps, step{"console"})
		}
		if d.IntN(2) == 0 {
			steps = append(steps, d.drawCommit())
			continue
		}
		for part := range strings.SplitSeq(operations[d.IntN(len(operations))], ";") {
			steps = append(steps, strings.Fields(part))
		}
	}
	return steps
}

// drawBeginning returns the project and its first deploys. A side service that fails keeps the first deploy of a project
// without a URL unfinished. The second deploy then has rules of its own, so that case has more weight.
func (d dice) drawBeginning() []step {
	project := slices.Concat(step{"project"}, d.drawWord(60, "database=folder"), d.drawWord(45, "site=port"),
		d.drawWord(30, "health=on"), d.drawWord(12, "revert=off"))
	if project.has("site=port") {
		project = slices.Concat(project, d.drawWord(85, "side=fails", "side=fails", "side=fails", "side=works"))
	} else {
		project = slices.Concat(project, d.drawWord(45, "side=fails", "side=works"))
	}
	first := slices.Concat(step{"commit"}, d.drawWord(100, uploadsWords...), d.drawWord(40, "worker=shares"),
		d.drawWord(50, formWords...), d.drawWord(40, trackWords...), d.drawWord(40, dataWords...), d.drawWord(30, faultWords...))
	steps := []step{project, first}
	if project.has("side=works") {
		steps = append(steps, step{"stop", "side"})
	}
	if project.valueOf("side") != "" && d.IntN(100) < 60 {
		steps = append(steps, slices.Concat(step{"commit"}, d.drawFault("web=crashes", "web=crashes", "web=hangs")))
	}
	return steps
}

// drawUpgrade returns the steps of a seed with an upgrade after the first deploy. Some later steps use the old command.
func drawUpgrade(seed uint64) []step {
	d, steps := dice{rand.New(rand.NewPCG(seed, 1))}, drawHistory(seed)
	at := max(2, d.IntN(len(steps)-2)) // often before the second deploy
	for i := at; i < len(steps); i++ {
		steps[i] = slices.Concat(steps[i], d.drawWord(25, "old"))
	}
	upgrade := slices.Concat(step{"upgrade"}, d.drawWord(100, "from=1", "from=2", "from=3"), d.drawWord(30, "hold"))
	if upgrade.has("hold") {
		steps = slices.Insert(steps, at+1+d.IntN(3), step{"upgrade"})
	}
	return slices.Insert(steps, at, upgrade)
}

func (d dice) drawFault(faults ...string) []string {
	return slices.Concat(d.drawWord(100, faults...), d.drawWord(25, "side=reruns"), d.drawWord(15, "late"), d.drawWord(30, "fix"))
}

func (d dice) drawCommit() step {
	s := slices.Concat(step{"commit"}, d.drawWord(60, everydayWords...), d.drawWord(30, uploadsWords...),
		d.drawWord(50, formWords...), d.drawWord(30, trackWords...), d.drawWord(15, dataWords...))
	switch d.IntN(7) {
	case 0, 1:
		return slices.Concat(s, d.drawFault(faultWords...))
	case 2, 3:
		return slices.Concat(s, step{"migration=slow"}, d.drawWord(50, meanwhileWords...))
	}
	return s
}

func TestPrintedStepsRepeatAHistory(t *testing.T) {
	drawn := make(map[string]bool)
	for seed := range uint64(100) {
		steps, err := parseSteps(formatSteps(drawUpgrade(seed)))
		if err != nil || !slices.EqualFunc(steps, drawUpgrade(seed), slices.Equal) {
			t.Fatalf("seed %d: got %v, %v", seed, steps, err)
		}
		for _, s := range steps {
			drawn[s[0]] = true
		}
	}
	if len(drawn) != len(verbs) {
		t.Errorf("only these steps are drawn: %v", drawn)
	}
	for _, text := range []string{"", "comit", "commit uploads=nmed"} {
		if _, err := parseSteps(text); err == nil {
			t.Errorf("%q was accepted", text)
		}
	}
}
