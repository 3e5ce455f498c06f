package logs

import (
	"fmt"
	"time"
	"unicode/utf8"
)

// cursor reads the lines of one source, from its oldest file to its newest.
type cursor struct {
	file         *file
	segments     []*segment // oldest first
	segmentIndex int        // index of the segment being read
	scanner      *scanner   // reads that segment; nil before its first line

	text            []byte    // the part of the current line that has been read but not emitted
	record          record    // the index record of the line's first byte
	order           int64     // the line's timestamp or, if it has none, the last one before it
	begun           bool      // there is a current line
	complete        bool      // the line's newline has been read
	incompleteSince time.Time // when the line was first found without its newline
	skip            int       // how many matching lines to skip, because they come before the tail
	trimmed         bool      // the start of the first file has been checked for a broken character
	mayLackFiles    bool      // rotation may have deleted files before the cursor could open them
}

// openNewerFiles opens the files with these numbers, except those that are not newer than c's newest
// segment. Under the lock of the log.
func (c *cursor) openNewerFiles(numbers []int) error {
	for _, i := range numbers {
		if n := len(c.segments); n > 0 && c.file.generation-i <= c.segments[n-1].generation {
			continue
		}
		seg, err := c.file.openSegment(i)
		if err != nil {
			return err
		}
		if seg == nil {
			continue
		}
		if n := len(c.segments); n == 0 || seg.generation > c.segments[n-1].generation+1 {
			c.mayLackFiles = c.mayLackFiles || c.file.log.isLastKept(i)
		}
		c.segments = append(c.segments, seg)
	}
	return nil
}

// dropReadSegmentsAndExtendLast closes the segments that have been read, and extends the newest segment to what has
// been written since. It returns false if there may be newer files. Under the lock of the log.
func (c *cursor) dropReadSegmentsAndExtendLast() (current bool) {
	for _, seg := range c.segments[:c.segmentIndex] {
		seg.close()
	}
	c.segments = c.segments[c.segmentIndex:]
	c.segmentIndex = 0
	if len(c.segments) == 0 {
		return false
	}
	last := c.segments[len(c.segments)-1]
	if !last.wasTruncated(c.file) {
		last.refreshLimits(c.file)
	}
	return last.generation == c.file.generation
}

// beginsAfter reports whether the first line of c is newer than t. Call it before c is read.
func (c *cursor) beginsAfter(t time.Time) bool {
	defer c.rewindToSegment(0)
	c.readLine()
	return c.record.arrivalTime().After(t)
}

// rewindToSegment moves c to the start of the segment with this index.
func (c *cursor) rewindToSegment(at int) {
	*c = cursor{file: c.file, segments: c.segments, segmentIndex: at}
}

func (c *cursor) close() {
	for _, seg := range c.segments {
		seg.close()
	}
}

// readLine reads more of the current line. It returns true if the line is complete, or too long to wait
// for its end.
func (c *cursor) readLine() bool {
	for !c.complete && len(c.text) <= maxLine {
		piece, of := c.readPiece()
		if len(piece) == 0 {
			return false
		}
		if !c.begun {
			c.begun = true
			c.record = of
			if of.stamp != 0 {
				c.order = of.stamp
			}
		}
		c.complete = piece[len(piece)-1] == '\n'
		if c.complete {
			piece = piece[:len(piece)-1]
		}
		c.text = append(c.text, piece...)
	}
	return true
}

// readPiece returns the next line or part of a line, and nothing at the current end of the log. For the
// rest of a damaged file it returns one line that reports the error.
func (c *cursor) readPiece() (piece []byte, of record) {
	for c.segmentIndex < len(c.segments) {
		var err error
		seg := c.segments[c.segmentIndex]
		if c.scanner == nil {
			c.scanner, err = newScanner(seg)
		}
		if err == nil {
			piece, of, err = c.scanner.readPiece()
		}
		if err != nil {
			c.scanner, _ = newScanner(&segment{})
			return fmt.Appendf(nil, "[selfware: cannot read the rest of %s: %v]\n", seg.data.file.Name(), err), record{}
		}
		if !c.trimmed && c.segmentIndex < len(c.segments)-1 {
			piece = trimBrokenLeadingRune(piece) // the previous file, now deleted, may have ended inside a character
		}
		c.trimmed = true
		if len(piece) > 0 || c.segmentIndex == len(c.segments)-1 {
			break
		}
		c.segmentIndex, c.scanner = c.segmentIndex+1, nil
	}
	return piece, of
}

// completeLastLine treats a last line without a newline as complete, and reports whether there is such a
// line.
func (c *cursor) completeLastLine() bool {
	c.text = c.emittableText()
	c.complete = c.begun
	return c.complete
}

// emittableText returns the part of the current line that can be emitted: it never ends inside a
// character.
func (c *cursor) emittableText() []byte {
	if c.complete {
		return c.text
	}
	return c.text[:lenOfWholeRunes(c.text)]
}

// dropEmittedText removes what emittableText has returned.
func (c *cursor) dropEmittedText() {
	rest := c.text[len(c.emittableText()):]
	if cap(c.text) > pipeSize {
		c.text = nil
	}
	c.text = append(c.text[:0], rest...)
	c.begun = !c.complete
	c.complete = false
	c.incompleteSince = time.Time{}
}

// lenOfWholeRunes returns the length of text without an incomplete UTF-8 character at its end.
func lenOfWholeRunes(text []byte) int {
	for i := len(text) - 1; i >= 0 && i > len(text)-utf8.UTFMax; i-- {
		if utf8.RuneStart(text[i]) && !utf8.FullRune(text[i:]) {
			return i
		}
	}
	return len(text)
}

func trimBrokenLeadingRune(text []byte) []byte {
	for i := range min(len(text), utf8.UTFMax) {
		if utf8.RuneStart(text[i]) {
			return text[i:]
		}
	}
	return text
}
