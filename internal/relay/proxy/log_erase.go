package proxy

import (
	"bufio"
	"bytes"
	"errors"
	"io/fs"
	"maps"
	"math"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/bulkio"
)

// This file erases the requests of named instances from the request log (P45). First each relay of the node stops logging
// them, and then the node overwrites their lines with spaces. No other line moves, so the relays can append and rotate
// meanwhile, and the erasure needs no free space.

// erasureMemory is how long a relay remembers an erased instance, whose last requests may end after the erasure.
const erasureMemory = 24 * time.Hour

// Erasure has an epoch for the path of each erased instance. It covers the requests with lower epochs. The others belong to
// a later instance with the same name.
type Erasure map[string]uint64

type erasedInstance struct {
	before uint64
	at     time.Time
}

// StopLogging makes the server log no more requests that an erasure covers. When it returns, all earlier ones are in the files.
func (s *Server) StopLogging(e Erasure) {
	s.log.rememberErasure(e, time.Now())
	s.log.flush()
}

func (l *requestLog) rememberErasure(e Erasure, now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.erased == nil {
		l.erased = make(map[string]erasedInstance)
	}
	maps.DeleteFunc(l.erased, func(_ string, instance erasedInstance) bool { return now.Sub(instance.at) > erasureMemory })
	for path, before := range e { // order-free: a copy
		l.erased[path] = erasedInstance{max(before, l.erased[path].before), now}
	}
}

// EraseRequests overwrites the lines that an erasure covers, in a request log and in its earlier file.
func EraseRequests(logFile string, e Erasure) error {
	if len(e) == 0 {
		return nil
	}
	// In this order, a rotation cannot hide a file.
	return errors.Join(e.blankLinesIn(logFile), e.blankLinesIn(logFile+earlierSuffix))
}

func (e Erasure) blankLinesIn(name string) error {
	f, err := os.OpenFile(name, os.O_RDWR, 0)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer f.Close()
	lines, marker := bufio.NewScanner(f), e.commonMarker()
	lines.Buffer(make([]byte, bulkio.BufferSize), math.MaxInt)
	lines.Split(splitCompleteLines)
	for offset := int64(0); lines.Scan(); offset += int64(len(lines.Bytes())) + 1 {
		if !e.coversLine(lines.Bytes(), marker) {
			continue
		}
		if _, err := f.WriteAt(bytes.Repeat(space, len(lines.Bytes())), offset); err != nil {
			return err
		}
	}
	return errors.Join(lines.Err(), f.Sync())
}

var space = []byte(" ")

// splitCompleteLines is a bufio.SplitFunc that leaves out a last line without a newline, which a relay may still be writing.
func splitCompleteLines(data []byte, _ bool) (advance int, line []byte, err error) {
	if end := bytes.IndexByte(data, '\n'); end >= 0 {
		return end + 1, data[:end], nil
	}
	return 0, nil, nil
}

// commonMarker returns a space, followed by the longest prefix that all paths share. To search for it is much faster than to
// look up each field of a line.
func (e Erasure) commonMarker() []byte {
	var marker []byte
	for path := range e { // order-free: the result is the same
		if marker == nil {
			marker = []byte(" " + path)
		}
		for !strings.HasPrefix(path, string(marker[1:])) {
			marker = marker[:len(marker)-1]
		}
	}
	return marker
}

// coversLine looks for the instance in all fields that begin with marker, because a full disk may have joined two lines. Such a
// line has no epoch.
func (e Erasure) coversLine(line, marker []byte) bool {
	var before, epoch uint64
	for rest := line; len(rest) > 0; {
		field, _, _ := bytes.Cut(rest, space)
		before = max(before, e[string(field)])
		next := bytes.Index(rest, marker)
		if next < 0 {
			break
		}
		rest = rest[next+1:]
	}
	if before > 0 && bytes.Count(line, space) == logFields-1 {
		epoch, _ = strconv.ParseUint(string(line[bytes.LastIndexByte(line, ' ')+1:]), 10, 64) // 0 if it is damaged
	}
	return epoch < before
}
