package logs

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/wire/logstream"
)

const (
	// maxBufferedBytes limits the memory of the lines that wait to be merged.
	maxBufferedBytes = 256 << 20
	// bufferedLineOverhead and bufferedOriginOverhead are about how many bytes a line takes besides its text, and
	// how many an origin takes.
	bufferedLineOverhead   = 64
	bufferedOriginOverhead = 400
)

var errTooMuchToMerge = fmt.Errorf("cannot merge more than %d MiB of logs: select fewer lines with -n, --since or --grep, or name a single child and its --node", maxBufferedBytes>>20)

// bufferedLine is a pathLine that takes little memory.
type bufferedLine struct {
	origin *pathLine // all fields but Text and Time; most lines share it with many others
	text   string
	time   logstream.Timestamp
	// Lines are sorted by latest, and then by arrival. latest is the latest time in the line's log so far.
	latest  logstream.Timestamp
	arrival int
}

func (l bufferedLine) expand() pathLine {
	whole := *l.origin
	whole.Text, whole.Time = l.text, l.time.UTC()
	return whole
}

// mergeBuffer holds lines of several logs until they are merged.
type mergeBuffer struct {
	lines   []bufferedLine
	origins map[pathLine]*pathLine
	bytes   int
}

func (b *mergeBuffer) add(l pathLine) error {
	line := bufferedLine{text: l.Text, time: logstream.NewTimestamp(l.Time), arrival: len(b.lines)}
	l.Text, l.Time = "", time.Time{}
	line.origin = b.shareOrigin(l)
	b.bytes += len(line.text) + bufferedLineOverhead
	if b.bytes > maxBufferedBytes {
		return errTooMuchToMerge
	}
	b.lines = append(b.lines, line)
	return nil
}

// shareOrigin returns the same pointer for equal origins.
func (b *mergeBuffer) shareOrigin(origin pathLine) *pathLine {
	if n := len(b.lines); n > 0 && *b.lines[n-1].origin == origin {
		return b.lines[n-1].origin
	}
	if b.origins == nil {
		b.origins = make(map[pathLine]*pathLine)
	}
	if b.origins[origin] == nil {
		b.origins[origin] = new(origin)
		b.bytes += bufferedOriginOverhead
	}
	return b.origins[origin]
}

// takeMerged empties the buffer, and returns its lines merged by time. The lines of one child on one node keep their order,
// even if the clock jumped back.
func (b *mergeBuffer) takeMerged() []bufferedLine {
	lines, latest := b.lines, make(map[[2]string]logstream.Timestamp)
	*b = mergeBuffer{}
	for i, l := range lines {
		log := [2]string{l.origin.Path, l.origin.earlierNode}
		lines[i].latest = max(latest[log], l.time)
		latest[log] = lines[i].latest
	}
	slices.SortFunc(lines, func(a, b bufferedLine) int { return cmp.Or(cmp.Compare(a.latest, b.latest), a.arrival-b.arrival) })
	return lines
}
