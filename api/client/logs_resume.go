package client

import (
	"math"
	"time"

	"github.com/selfware/selfware/api/apitype"
)

// resumeOverlap is how far a resumed log goes back before its newest line. A line has the time at which it began, so a
// line that waited for its end may be older than one that the node has already sent.
const resumeOverlap = time.Second

// logProgress records how far a follower has read the log on one node, so that a new connection can continue there.
type logProgress struct {
	began          time.Time // older lines are wanted only as a tail; it may be up to a second early
	oldest, newest time.Time // of the tail's first line and of the last line; began if there is none
	sources        map[string]*sourceProgress
	firstEpoch     uint64 // the lines of earlier runs are not wanted
}

// logPosition is a place in one source. Lines that reached the node together have the same time, and size counts their
// bytes.
type logPosition struct {
	time      time.Time
	size      int
	isMidLine bool
}

// sourceProgress is the progress in stdout, stderr or the output of a hook.
type sourceProgress struct {
	read, delivered logPosition // read is behind while a new connection repeats lines
	first           time.Time   // of the first line
	isRepeating     bool
	unfinished      []byte // the start of a line, for a caller that wants no details
}

func newLogProgress(began time.Time) *logProgress {
	return &logProgress{began: began, oldest: began, newest: began, sources: make(map[string]*sourceProgress)}
}

// prepareResume returns the options with which a new connection gets every line that has not been delivered.
func (p *logProgress) prepareResume(opt LogOptions) LogOptions {
	since := p.newest.Add(-min(resumeOverlap, p.newest.Sub(p.oldest)))
	for _, s := range p.sources {
		s.read, s.isRepeating = logPosition{}, true
		switch {
		case s.delivered.isMidLine && s.delivered.time.Before(since):
			since = s.delivered.time
		case !s.delivered.isMidLine && s.delivered.time.Equal(s.first) && s.first.Before(p.began.Add(time.Second)):
			s.delivered.size = math.MaxInt // the tail may have begun among the lines of this time, so their size is unknown
		}
	}
	if since.After(opt.Since) {
		opt.Since = since
	}
	opt.Tail, opt.Last, opt.All = 0, 0, true
	return opt
}

// takeNewText returns the part of a line that has not been delivered, and reports whether there is any. The line must have
// details. Unless the caller wants them too, they are removed.
func (p *logProgress) takeNewText(line apitype.LogLine, wantsDetails bool) (_ apitype.LogLine, isNew bool) {
	if line.Epoch != 0 && line.Epoch < p.firstEpoch {
		return line, false
	}
	if len(p.sources) == 0 && !line.Time.IsZero() && line.Time.Before(p.oldest) {
		p.oldest = line.Time
	}
	s := p.sources[line.Source]
	if s == nil {
		s = &sourceProgress{first: line.Time}
		p.sources[line.Source] = s
	}
	if !line.Time.IsZero() {
		line, isNew = s.advancePosition(line)
		if !isNew {
			return line, false
		}
		p.newest = line.Time
	}
	if wantsDetails {
		return line, true
	}
	return s.removeDetails(line)
}

func (s *sourceProgress) advancePosition(line apitype.LogLine) (_ apitype.LogLine, isNew bool) {
	if !s.read.isMidLine && !line.Time.Equal(s.read.time) {
		s.read = logPosition{time: line.Time}
	}
	begin := s.read.size
	s.read.size, s.read.isMidLine = begin+len(line.Text), line.Partial
	if !line.Partial {
		s.read.size++ // the newline
	}
	if s.isRepeating {
		switch order := s.read.time.Compare(s.delivered.time); {
		case order < 0, order == 0 && s.read.size <= s.delivered.size:
			return line, false
		case order == 0 && s.delivered.isMidLine:
			line.Text = line.Text[s.delivered.size-begin:]
		}
	}
	s.delivered, s.isRepeating = s.read, false
	return line, true
}

// removeDetails returns a line as a node sends it without details. It joins the parts of a line, and drops events.
func (s *sourceProgress) removeDetails(line apitype.LogLine) (_ apitype.LogLine, isWhole bool) {
	s.unfinished = append(s.unfinished, line.Text...)
	if line.Partial && len(s.unfinished) < maxLogLine {
		return line, false
	}
	text := string(s.unfinished)
	s.unfinished = s.unfinished[:0]
	return apitype.LogLine{Stream: line.Stream, Text: text}, line.Event == ""
}
