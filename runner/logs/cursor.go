package logs

import (
	"fmt"
	"time"
	"unicode/utf8"
)

// cursor reads the lines of one source, from file to newer file.
type cursor struct {
	file     *file
	segments []*segment // the oldest first
	at       int        // the one that is being read
	scanner  *scanner   // of that one; nil before its first line

	text    []byte    // of the present line, as far as it is read and not passed on
	record  record    // of its first byte
	order   int64     // its stamp, or the last one before it
	begun   bool      // there is a present line
	whole   bool      // its newline has come
	since   time.Time // when it was found to lack its newline
	skip    int       // wanted lines that are before the tail
	trimmed bool      // the start of the first file has been looked at
}

// open adds files, given by their numbers, that are newer than those it has. Under the lock of the log.
func (c *cursor) open(numbers []int) error {
	for _, i := range numbers {
		if n := len(c.segments); n > 0 && c.file.generation-i <= c.segments[n-1].generation {
			continue
		}
		seg, err := c.file.openSegment(i)
		if err != nil {
			return err
		}
		if seg != nil {
			c.segments = append(c.segments, seg)
		}
	}
	return nil
}

// extend takes in what was written to the newest file, and closes those that are read. It returns
// false if there may be newer files. Under the lock of the log.
func (c *cursor) extend() (current bool) {
	for _, seg := range c.segments[:c.at] {
		seg.close()
	}
	if c.segments, c.at = c.segments[c.at:], 0; len(c.segments) == 0 {
		return false
	}
	last := c.segments[len(c.segments)-1]
	if !last.wasTruncated(c.file) {
		last.extend(c.file)
	}
	return last.generation == c.file.generation
}

// rewind goes to the start of a segment.
func (c *cursor) rewind(at int) { *c = cursor{file: c.file, segments: c.segments, at: at} }

func (c *cursor) close() {
	for _, seg := range c.segments {
		seg.close()
	}
}

// fill reads on. It returns true if the present line is whole, or too long to wait for its end.
func (c *cursor) fill() bool {
	for !c.whole && len(c.text) <= maxLine {
		piece, of := c.nextPiece()
		if len(piece) == 0 {
			return false
		}
		if !c.begun {
			if c.begun, c.record = true, of; of.stamp != 0 {
				c.order = of.stamp
			}
		}
		if c.whole = piece[len(piece)-1] == '\n'; c.whole {
			piece = piece[:len(piece)-1]
		}
		c.text = append(c.text, piece...)
	}
	return true
}

// nextPiece returns nothing at the present end. A line stands for the rest of a damaged file.
func (c *cursor) nextPiece() (piece []byte, of record) {
	for c.at < len(c.segments) {
		var err error
		seg := c.segments[c.at]
		if c.scanner == nil {
			c.scanner, err = newScanner(seg)
		}
		if err == nil {
			piece, of, err = c.scanner.next()
		}
		if err != nil {
			c.scanner, _ = newScanner(&segment{})
			return fmt.Appendf(nil, "[selfware: cannot read the rest of %s: %v]\n", seg.data.file.Name(), err), record{}
		}
		if !c.trimmed && c.at < len(c.segments)-1 {
			piece = afterBrokenRune(piece) // the file before it, which is gone, may have ended in a character
		}
		if c.trimmed = true; len(piece) > 0 || c.at == len(c.segments)-1 {
			break
		}
		c.at, c.scanner = c.at+1, nil
	}
	return piece, of
}

// finish takes a last line that lacks its newline for whole, and returns whether there is one.
func (c *cursor) finish() bool {
	c.text = c.ready()
	c.whole = c.begun
	return c.whole
}

// ready returns what can be passed on of the present line.
func (c *cursor) ready() []byte {
	if c.whole {
		return c.text
	}
	return c.text[:wholeRunes(c.text)]
}

// advance drops what ready has returned.
func (c *cursor) advance() {
	rest := c.text[len(c.ready()):]
	if cap(c.text) > pipeSize {
		c.text = nil
	}
	c.text, c.begun, c.whole, c.since = append(c.text[:0], rest...), !c.whole, false, time.Time{}
}

// wholeRunes returns the length of text without a character at its end that lacks bytes.
func wholeRunes(text []byte) int {
	for i := len(text) - 1; i >= 0 && i > len(text)-utf8.UTFMax; i-- {
		if utf8.RuneStart(text[i]) && !utf8.FullRune(text[i:]) {
			return i
		}
	}
	return len(text)
}

func afterBrokenRune(text []byte) []byte {
	for i := range min(len(text), utf8.UTFMax) {
		if utf8.RuneStart(text[i]) {
			return text[i:]
		}
	}
	return text
}
