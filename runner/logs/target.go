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
	// A longer line becomes several messages: journald does the same, and rsyslog cuts at 8 kB.
	maxJournalLine = 48 << 10
	maxSyslogLine  = 7 << 10
	// sendTimeout is how long a log system may take for one message.
	sendTimeout = 2 * time.Second
	// Facility and priority are those that systemd gives to both streams of a service, unless a line sets its priority.
	facilityDaemon = 3
	priorityInfo   = 6
)

// destination completes "the output goes".
func (s *Settings) destination() string {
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

// send delivers the first parcels that have one target, and returns the rest. It opens the target
// each time, so a file may be rotated and a daemon restarted at any moment.
func send(batch []parcel) (rest []parcel, err error) {
	settings, ls := batch[0].from.cfg.Settings, batch[0].from.log.store
	t, end, err := settings.open()
	if err != nil {
		return batch, err
	}
	defer t.Close()
	for ; len(batch) > 0 && batch[0].from.cfg.Settings == settings; batch = batch[1:] {
		for p := &batch[0]; len(p.text) > 0; {
			message, used := p.firstMessage()
			_ = t.SetWriteDeadline(ls.nowOrStop().Add(sendTimeout)) // a regular file has none
			if _, err := t.Write(append(message, end...)); err != nil {
				return batch, err
			}
			p.line, p.text = p.line.after(p.text[:used]), p.text[used:]
		}
	}
	return batch, nil
}

// open also returns what must follow each message.
func (s *Settings) open() (t target, end string, err error) {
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

// firstMessage encodes the start of p for its target, and returns how much of the text that was.
func (p *parcel) firstMessage() (message []byte, used int) {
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
		line = bytes.ReplaceAll(line, []byte{0}, []byte(" ")) // it would end the message
		return fmt.Appendf(nil, "<%d>%s %s: %s", facilityDaemon<<3|priority, p.at.Format(time.Stamp), tag, line), prefix + used
	}
	return p.text, len(p.text)
}

// firstLine returns the first line without its newline, or as many of its characters as fit.
func firstLine(text []byte, most int) (line []byte, used int) {
	line, rest, _ := bytes.Cut(text, []byte("\n"))
	if len(line) > most {
		used = wholeRunes(line[:most])
		return line[:used], used
	}
	return line, len(text) - len(rest)
}
