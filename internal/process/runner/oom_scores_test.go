package runner

import (
	"strconv"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/process/oomscore"
)

func TestChildWithoutVolumeHasItsOOMScore(t *testing.T) {
	g := newHeirs(t, 1).next()
	g.sh("c", "sleep 1000 & echo $$ $!; wait")
	for word := range strings.FieldsSeq(g.output("c", "stdout", nil)) {
		pid, _ := strconv.Atoi(word)
		eventually(t, "the child has its score", func() bool { // the keeper has the child's score until its fork has returned
			keeper, _ := oomscore.Read(g.keeper.pid)
			score, _ := oomscore.Read(pid)
			return score == oomscore.OfChild(keeper, false)
		})
	}
}
