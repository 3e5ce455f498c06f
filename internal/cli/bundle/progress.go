package bundle

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"
)

// step is one piece of work, with its name for progress messages.
type step struct {
	name string
	do   func()
}

// runSteps runs the steps concurrently. Once a second, it writes a line that names the steps that are
// not done.
func runSteps(progress io.Writer, began time.Time, steps []step) {
	const named = 4
	done := make(chan string)
	var waiting []string
	var all sync.WaitGroup
	defer all.Wait()
	for _, s := range steps {
		waiting = append(waiting, s.name)
		all.Go(func() { s.do(); done <- s.name })
	}
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for len(waiting) > 0 {
		select {
		case name := <-done:
			at := slices.Index(waiting, name)
			waiting = slices.Delete(waiting, at, at+1)
		case <-tick.C:
			fmt.Fprintf(progress, "%v: waiting for %s (%d of %d left)\n",
				time.Since(began).Round(time.Second), strings.Join(waiting[:min(len(waiting), named)], ", "), len(waiting), len(steps))
		}
	}
}
