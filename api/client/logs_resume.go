package client

import (
	"time"

	"github.com/selfware/selfware/api/apitype"
)

// resumeOverlap is how far a resumed log goes back before its newest line. A line has the time at which it began, so a
// line that waited for its end may be older than one that the node has already sent.
const resumeOverlap = time.Second

// logProgress records how far a follower has read the log on one node, so that a new connection can continue there.
type logProgress struct {
	newest  time.Time // of the last line, or the node's time at the first answer
	sources map[string]*sourceProgress
}

// logPosition is a place in one source. Lines that reached the node together have the same time, and size counts their
// bytes. If the tail begins among such lines, size is too small, and a resumed log repeats some of them.
type logPosition struct {
	time time.Time
	size int
}

// sourceProgress is the progress in stdout, stderr or the output of a hook.
type sourceProgress struct {
	read, delivered logPosition // read is behind while a new connection repeats lines
	isRepeating     bool
	isMidLine       bool
	unfinished      []byte // the start of a line, for a caller that wants no details
}

// resume returns the options with which a new connection gets every line that has not been delivered.
func (p *logProgress) resume(opt LogOptions) LogOptions {
	since := p.newest.Add(-resumeOverlap)
	for _, s := range p.sources {
		s.read, s.isRepeating = logPosition{}, true
		if s.isMidLine && s.delivered.time.Before(since) {
			since = s.delivered.time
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
	if p.sources == nil {
		p.sources = make(map[string]*sourceProgress)
	}
	s := p.sources[line.Source]
	if s == nil {
		s = new(sourceProgress)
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
	if !line.Time.Equal(s.read.time) {
		s.read = logPosition{time: line.Time}
	}
	begin := s.read.size
	s.read.size += len(line.Text)
	if !line.Partial {
		s.read.size++ // the newline
	}
	if s.isRepeating {
		switch order := line.Time.Compare(s.delivered.time); {
		case order < 0, order == 0 && s.read.size <= s.delivered.size:
			return line, false
		case order == 0 && s.isMidLine:
			line.Text = line.Text[s.delivered.size-begin:]
		}
	}
	s.delivered, s.isRepeating, s.isMidLine = s.read, false, line.Partial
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
