package logs

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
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
	// Facility and priority are those that systemd gives to both streams of a service.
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
			p.text = p.text[used:]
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
		t, err = net.Dial("unixgram", cmp.Or(s.Socket, journalSocket))
	case toSyslog:
		socket := cmp.Or(s.Socket, syslogSocket)
		if t, err = net.Dial("unixgram", socket); errors.Is(err, unix.EPROTOTYPE) {
			t, err = net.DialTimeout("unix", socket, sendTimeout)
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
	var line []byte
	switch pid := s.pid.Load(); s.cfg.To {
	case toJournal:
		line, used = firstLine(p.text, maxJournalLine)
		message = fmt.Appendf(nil, "MESSAGE=%s\nPRIORITY=%d\nSYSLOG_FACILITY=%d\nSYSLOG_IDENTIFIER=%s\nSELFWARE_SOURCE=%s\nSELFWARE_RUN=%d\n",
			line, priorityInfo, facilityDaemon, s.log.name, s.source, s.run.number)
		if pid != 0 {
			message = fmt.Appendf(message, "SYSLOG_PID=%d\n", pid)
		}
		return message, used
	case toSyslog:
		line, used = firstLine(p.text, maxSyslogLine)
		tag := s.log.name
		if pid != 0 {
			tag += fmt.Sprintf("[%d]", pid)
		}
		line = bytes.ReplaceAll(line, []byte{0}, []byte(" ")) // it would end the message
		return fmt.Appendf(nil, "<%d>%s %s: %s", facilityDaemon<<3|priorityInfo, p.at.Format(time.Stamp), tag, line), used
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

// openForAppend opens a file at an absolute path, and makes its folders. The node may be root, and
// the folder that of the program: it must not be led to another file by a link put there.
func openForAppend(path string) (*os.File, error) {
	dir, err := unix.Open("/", unix.O_PATH|unix.O_CLOEXEC, 0)
	names := strings.Split(strings.TrimPrefix(filepath.Clean(path), "/"), "/")
	for i := 0; err == nil && i < len(names); i++ {
		flags := unix.O_WRONLY | unix.O_APPEND | unix.O_CREAT | unix.O_NONBLOCK | unix.O_NOCTTY
		if i < len(names)-1 {
			flags = unix.O_PATH | unix.O_DIRECTORY
		}
		parent := dir
		dir, err = openIn(parent, names[i], flags|unix.O_CLOEXEC)
		unix.Close(parent)
	}
	if err != nil {
		return nil, err
	}
	return os.NewFile(uintptr(dir), path), nil
}

// openIn opens or makes a name in a folder. It takes links only if no other user can change that
// folder.
func openIn(dir int, name string, flags int) (int, error) {
	var st unix.Stat_t
	trusted := unix.Fstat(dir, &st) == nil && (st.Uid == 0 || int(st.Uid) == os.Geteuid()) && st.Mode&0o022 == 0
	if !trusted {
		flags |= unix.O_NOFOLLOW
	}
	fd, err := unix.Openat(dir, name, flags, 0o640)
	if err == unix.ENOENT && flags&unix.O_DIRECTORY != 0 {
		if err = unix.Mkdirat(dir, name, 0o755); err == nil || err == unix.EEXIST {
			fd, err = unix.Openat(dir, name, flags, 0)
		}
	}
	switch {
	case trusted:
		return fd, err
	case err != nil && unix.Fstatat(dir, name, &st, unix.AT_SYMLINK_NOFOLLOW) == nil && st.Mode&unix.S_IFMT == unix.S_IFLNK:
	case err == nil && unix.Fstat(fd, &st) == nil && st.Mode&unix.S_IFMT != unix.S_IFDIR && st.Nlink > 1:
		unix.Close(fd)
	default:
		return fd, err
	}
	return -1, fmt.Errorf("%s is a link in a folder that other users can change; name the file itself", name)
}
