package runner

import (
	"os"
	"strconv"
	"strings"
	"testing"
)

func TestChildWithoutVolumeHasItsOOMScore(t *testing.T) {
	g := newHeirs(t, 1).next()
	g.sh("c", "sleep 1000 & echo $$ $!; wait")
	for word := range strings.FieldsSeq(g.output("c", "stdout", nil)) {
		pid, _ := strconv.Atoi(word)
		eventually(t, "the child has its score", func() bool { // the keeper has the child's score until its fork has returned
			want := 300
			if keeper := readOOMScore(g.keeper.pid); keeper >= 0 {
				want = min(keeper+500, 1000)
			}
			return readOOMScore(pid) == want
		})
	}
}

func readOOMScore(pid int) int {
	text, _ := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/oom_score_adj")
	score, _ := strconv.Atoi(strings.TrimSpace(string(text)))
	return score
}
