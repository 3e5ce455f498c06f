package runner

import (
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/base/oomscore"
)

func TestChildWithoutVolumeHasItsOOMScoreAlsoAfterAnUpgrade(t *testing.T) {
	h := newHeirs(t, 2)
	g := h.next()
	g.sh("c", "sleep 1000 & echo $$ $!; wait")
	node, err := oomscore.Read(oomscore.Self)
	if err != nil {
		t.Fatal(err)
	}
	pids := strings.Fields(g.output("c", "stdout", nil))
	for _, word := range pids {
		pid, _ := strconv.Atoi(word)
		eventually(t, "the child has its score", func() bool { // the keeper has the child's score until its fork has returned
			keeper, _ := oomscore.Read(g.keeper.pid)
			score, _ := oomscore.Read(pid)
			return score == oomscore.OfChild(keeper, false)
		})
		if err := os.WriteFile(oomscore.File(pid), []byte("999"), 0); err != nil { // as version 0.8 marked a leak
			t.Fatal(err)
		}
	}
	h.crash(g)
	h.next()
	for _, word := range pids {
		pid, _ := strconv.Atoi(word)
		eventually(t, "the score is today's", func() bool {
			score, _ := oomscore.Read(pid)
			return score == oomscore.OfChild(node, false)
		})
	}
}
