package deploytest

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/seed"
)

// suiteSize is the number of histories in the suite. A search of that size must have judged every rule.
const suiteSize = 24

// haltedHistory is part of every search of the suite's size. Drawn histories seldom leave an update halted or the site
// down for 90 s, and whether they do depends on the machine's speed. This one always does both.
const haltedHistory = "project revert=off; commit uploads=named order=stop_first; upgrade; commit web=crashes late"

var (
	binary    = flag.String("binary", "", "the selfware-node to test; the default is built from this checkout")
	previous  = flag.String("previous", "", "an older selfware-node, on which each history begins")
	histories = flag.Int("histories", suiteSize, "the number of histories, with consecutive seeds")
	duration  = flag.Duration("for", 0, "begin histories for this long, instead of counting them")
	atOnce    = flag.Int("at-once", 6, "the number of histories that run side by side")
	stepsText = flag.String("steps", "", "play only these steps")
	shrink    = flag.Bool("shrink", false, "play a failed history again without each step, to shorten it")
)

// orderVariable has an order as JSON, in the process that plays it.
const orderVariable = "SELFWARE_HISTORY"

// order asks another process to play a history, and to leave its verdict in Logs.
type order struct {
	Binary, Previous, Shop, Logs string
	Steps                        []step
}

func (o order) verdictFile() string { return filepath.Join(o.Logs, "verdict.json") }

func TestMain(m *testing.M) { lab.Main(m) }

func TestHistories(t *testing.T) {
	if text := os.Getenv(orderVariable); text != "" {
		playOrder(t, text)
		return
	}
	need.Lab(t, "test-deploys")
	s := newSearch(t)
	if *stepsText != "" {
		s.judgeText(t, "steps", *stepsText)
	} else {
		s.judgeSeeds(t, seed.For(t))
	}
	t.Logf("%d of %d histories have a verdict, and their longest pause took %v", s.played, s.begun, s.longestPause)
	for _, r := range allRules {
		t.Logf("judged %6d times: rule %s", s.judged[r], r)
	}
	for _, r := range s.listUnjudged(*previous != "") {
		t.Errorf("no history has judged rule %s", r)
	}
}

func playOrder(t *testing.T, text string) {
	var o order
	check(t, json.Unmarshal([]byte(text), &o))
	result, err := json.Marshal(newTeam(t, o).playSteps(o.Steps))
	check(t, err)
	check(t, os.WriteFile(o.verdictFile(), result, 0o644))
}

// search plays histories, and adds up their verdicts.
type search struct {
	binary, shop string
	logs         string // has a folder for each history that has failed

	mu           sync.Mutex
	begun        int // also counts the histories that were skipped
	played       int
	judged       map[rule]int
	longestPause time.Duration
}

func newSearch(t *testing.T) *search {
	imagetest.NeedContainers(t)
	need.Program(t, "git", "sqlite3", "ldd")
	s := &search{binary: *binary, shop: lab.SharedFile("shop"), judged: make(map[rule]int)}
	if s.binary == "" {
		s.binary = lab.Binary(t)
	}
	s.logs = filepath.Join(lab.Root(), "bin", "test-deploys")
	check(t, os.MkdirAll(s.logs, 0o755))
	build := exec.Command("go", "build", "-trimpath", "-o", s.shop, "./shop")
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	if output, err := build.CombinedOutput(); err != nil {
		t.Fatalf("cannot build the application: %v\n%s", err, output)
	}
	return s
}

func (s *search) judgeSeeds(t *testing.T, first uint64) {
	draw := drawHistory
	if *previous != "" {
		draw = drawUpgrade
	}
	seeds := make(chan uint64)
	var players sync.WaitGroup
	for player := range max(1, *atOnce) {
		players.Go(func() {
			if player == 0 && *histories >= suiteSize {
				t.Run("halted", func(t *testing.T) { s.judgeText(t, "halted", haltedHistory) })
			}
			for number := range seeds {
				name := fmt.Sprint("seed-", number)
				t.Run(name, func(t *testing.T) { s.judgeHistory(t, name, draw(number)) })
			}
		})
	}
	began := time.Now()
	for i := 0; time.Since(began) < *duration || *duration == 0 && i < *histories; i++ {
		seeds <- first + uint64(i)
	}
	close(seeds)
	players.Wait()
}

func (s *search) judgeText(t *testing.T, name, text string) {
	steps, err := parseSteps(text)
	check(t, err)
	s.judgeHistory(t, name, steps)
}

func (s *search) judgeHistory(t *testing.T, name string, steps []step) {
	t.Log(formatSteps(steps))
	s.countHistory()
	v, logs := s.playHistory(t, name, steps)
	// The upgrade moves to the front with each round, so the loop ends.
	for v.Broken != "" && v.IsBeforeUpgrade {
		t.Logf("before the upgrade, the previous version breaks %s", v)
		check(t, os.RemoveAll(logs))
		if steps = moveUpgradeBefore(steps, v.StepsPassed); steps == nil {
			return
		}
		t.Log("playing again with an earlier upgrade: ", formatSteps(steps))
		v, logs = s.playHistory(t, name, steps)
	}
	s.addVerdict(v)
	if v.Broken == "" {
		return
	}
	steps = steps[:min(v.StepsPassed+1, len(steps))]
	t.Errorf("%s breaks %s\nThe story and the logs are in %s. To repeat it:\n%s", name, v, logs, formatRepeat(steps))
	if *shrink {
		t.Logf("the same rule breaks with:\n%s", formatRepeat(s.shrinkHistory(t, name, steps, v.Broken)))
	}
}

// moveUpgradeBefore returns the steps with their upgrade just before the step at an index, which then meets the new
// version. It returns nil if no upgrade follows that step.
func moveUpgradeBefore(steps []step, index int) []step {
	at := slices.IndexFunc(steps, func(s step) bool { return s[0] == "upgrade" })
	if at <= index {
		return nil
	}
	return slices.Concat(steps[:index], steps[at:at+1], steps[index:at], steps[at+1:])
}

func formatRepeat(steps []step) string {
	command := fmt.Sprintf("make test-deploys STEPS='%s'", formatSteps(steps))
	if *binary != "" {
		command += " BINARY=" + *binary
	}
	if *previous != "" {
		command += " PREVIOUS=" + *previous
	}
	return command
}

// shrinkHistory leaves out each step without which the rule still breaks.
func (s *search) shrinkHistory(t *testing.T, name string, steps []step, broken rule) []step {
	for i := len(steps) - 2; i >= 0; i-- {
		fewer := slices.Delete(slices.Clone(steps), i, i+1)
		if v, _ := s.playHistory(t, name+"-shorter", fewer); v.Broken == broken && !v.IsBeforeUpgrade {
			steps = fewer
		}
	}
	return steps
}

// playHistory plays steps on a new cluster. It keeps the logs only if a rule was broken.
func (s *search) playHistory(t *testing.T, name string, steps []step) (v verdict, logs string) {
	logs, err := os.MkdirTemp(s.logs, name+"-")
	check(t, err)
	o := order{Binary: s.binary, Previous: *previous, Shop: s.shop, Logs: logs, Steps: steps}
	text, err := json.Marshal(o)
	check(t, err)
	imagetest.RerunInNamespaces(t, "TestHistories", orderVariable+"="+string(text))
	text, err = os.ReadFile(o.verdictFile())
	check(t, err)
	check(t, json.Unmarshal(text, &v))
	if v.Broken == "" {
		check(t, os.RemoveAll(logs))
	}
	return v, logs
}

// listUnjudged returns the rules that a search of at least the suite's size should have judged, and has not.
func (s *search) listUnjudged(hasUpgrades bool) []rule {
	return slices.DeleteFunc(slices.Clone(allRules), func(r rule) bool {
		return s.begun < suiteSize || s.judged[r] > 0 || r == upgradeIsIdle && !hasUpgrades
	})
}

func (s *search) countHistory() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.begun++
}

func (s *search) addVerdict(v verdict) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.played++
	s.longestPause = max(s.longestPause, v.LongestPause)
	for r, count := range v.Judged {
		s.judged[r] += count
	}
}
