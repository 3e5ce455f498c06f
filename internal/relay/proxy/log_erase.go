package proxy

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"strconv"
	"strings"
	"time"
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
	text, err := io.ReadAll(f)
	if err != nil {
		return err
	}
	var offset int64
	for line := range bytes.Lines(text) {
		content, isComplete := bytes.CutSuffix(line, []byte("\n")) // a relay may still be writing the last line
		if isComplete && e.coversLine(string(content)) {
			if _, err := f.WriteAt(bytes.Repeat([]byte(" "), len(content)), offset); err != nil {
				return err
			}
		}
		offset += int64(len(line))
	}
	return f.Sync()
}

// coversLine looks for the instance in all fields, because a full disk may have joined two lines. Such a line has no epoch.
func (e Erasure) coversLine(line string) bool {
	var before, epoch uint64
	for field := range strings.FieldsSeq(line) {
		before = max(before, e[field])
	}
	if strings.Count(line, " ") == logFields-1 {
		epoch, _ = strconv.ParseUint(line[strings.LastIndexByte(line, ' ')+1:], 10, 64) // 0 if it is damaged
	}
	return epoch < before
}
