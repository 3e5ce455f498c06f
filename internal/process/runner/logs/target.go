package logs

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"time"

	"golang.org/x/sys/unix"
)

// The values of Settings.To.
const (
	toJournal = "journal"
	toSyslog  = "syslog"
	toFile    = "file"
	toNone    = "none"
)

const (
	journalSocket = "/run/systemd/journal/socket"
	syslogSocket  = "/dev/log"
	// A longer line is split into several messages: journald does the same, and rsyslog truncates at 8
	// kB.
	maxJournalLine = 48 << 10
	maxSyslogLine  = 7 << 10
	// sendTimeout is how long a log system may take for one message.
	sendTimeout = 2 * time.Second
	// systemd gives this facility and priority to both streams of a service, unless a line sets its own
	// priority.
	facilityDaemon = 3
	priorityInfo   = 6
)

// describeDestination returns words that complete the sentence "the output goes".
func (s *Settings) describeDestination() string {
	switch s.To {
	case toJournal:
		return "to the journal"
	case toFile:
		return "to " + s.File
	case toNone:
		return "nowhere"
	}
	return "to " + s.To
}

// target is an open file or socket.
type target interface {
	io.WriteCloser
	SetWriteDeadline(time.Time) error
}

// sendToFirstTarget delivers the leading parcels that share one target, and returns the rest. It opens
// the target on each call, so a file can be rotated and a daemon restarted at any time.
func sendToFirstTarget(batch []parcel) (rest []parcel, err error) {
	settings, ls := batch[0].from.cfg.Settings, batch[0].from.log.store
	t, end, err := settings.openTarget()
	if err != nil {
		return batch, err
	}
	defer t.Close()
	for ; len(batch) > 0 && batch[0].from.cfg.Settings == settings; batch = batch[1:] {
		for p := &batch[0]; len(p.text) > 0; {
			began := time.Now()
			message, used := p.encodeFirstMessage()
			_ = t.SetWriteDeadline(ls.nowOrStopTime().Add(sendTimeout)) // fails for a regular file, which has no deadline
			if _, err := t.Write(append(message, end...)); err != nil {
				return batch, err
			}
			p.line, p.text = p.line.stateAfter(p.text[:used]), p.text[used:]
			ls.restAfterSend(began)
		}
	}
	return batch, nil
}

// openTarget opens the file or socket that s names. end is the text that must follow each message.
func (s *Settings) openTarget() (t target, end string, err error) {
	switch s.To {
	case toFile:
		t, err = openForAppend(s.File)
	case toJournal:
		t, err = dialSocket("unixgram", cmp.Or(s.Socket, journalSocket))
	case toSyslog:
		socket := cmp.Or(s.Socket, syslogSocket)
		if t, err = dialSocket("unixgram", socket); errors.Is(err, unix.EPROTOTYPE) {
			t, err = dialSocket("unix", socket)
			end = "\n"
		}
	default:
		err = errors.New("this version does not know that target")
	}
	return t, end, err
}

// encodeFirstMessage encodes the start of p for its target, and returns how many bytes of p.text it has
// used.
func (p *parcel) encodeFirstMessage() (message []byte, used int) {
	s := p.from
	priority, text := p.line.cutPriority(p.text)
	prefix := len(p.text) - len(text)
	var line []byte
	switch pid := s.pid.Load(); s.cfg.To {
	case toJournal:
		line, used = firstLine(text, maxJournalLine)
		message = fmt.Appendf(nil, "MESSAGE=%s\nPRIORITY=%d\nSYSLOG_FACILITY=%d\nSYSLOG_IDENTIFIER=%s\nSELFWARE_SOURCE=%s\nSELFWARE_RUN=%d\n",
			line, priority, facilityDaemon, s.log.name, s.source, s.run.number)
		if pid != 0 {
			message = fmt.Appendf(message, "SYSLOG_PID=%d\n", pid)
		}
		return message, prefix + used
	case toSyslog:
		line, used = firstLine(text, maxSyslogLine)
		tag := s.log.name
		if pid != 0 {
			tag += fmt.Sprintf("[%d]", pid)
		}
		line = bytes.ReplaceAll(line, []byte{0}, []byte(" ")) // a zero byte would end the message
		return fmt.Appendf(nil, "<%d>%s %s: %s", facilityDaemon<<3|priority, p.at.Format(time.Stamp), tag, line), prefix + used
	}
	return p.text, len(p.text)
}

// firstLine returns the first line without its newline, or as many of its characters as fit.
func firstLine(text []byte, maxBytes int) (line []byte, used int) {
	line, rest, _ := bytes.Cut(text, []byte("\n"))
	if len(line) > maxBytes {
		used = lenOfWholeRunes(line[:maxBytes])
		return line[:used], used
	}
	return line, len(text) - len(rest)
}

// lineState says whether a text begins in the middle of a line, and which priority that line has. A program
// sets the priority with a prefix, such as "<3>" for an error: see sd-daemon(3).
type lineState struct {
	continued bool
	priority  int
}

// cutPriority returns the priority of the first line of text, and the text without the prefix that sets it.
func (l lineState) cutPriority(text []byte) (priority int, rest []byte) {
	switch {
	case l.continued:
		return l.priority, text
	case len(text) >= 3 && text[0] == '<' && '0' <= text[1] && text[1] <= '7' && text[2] == '>':
		return int(text[1] - '0'), text[3:]
	}
	return priorityInfo, text
}

// stateAfter returns the state at the end of text.
func (l lineState) stateAfter(text []byte) lineState {
	if end := bytes.LastIndexByte(text, '\n'); end >= 0 {
		l, text = lineState{}, text[end+1:]
	}
	if len(text) == 0 {
		return l
	}
	priority, _ := l.cutPriority(text)
	return lineState{continued: true, priority: priority}
}
