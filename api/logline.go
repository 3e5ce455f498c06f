package api

import (
	"encoding/json"
	"time"
	"unicode/utf8"

	"github.com/selfware/selfware/runner/logs"
)

const (
	// maxLogMessage is the longest line of JSON that clients take, with its newline.
	maxLogMessage = 1 << 20
	// logPiece is so much text that it fits there, however much of it has to be escaped.
	logPiece = 128 << 10
)

// The values of LogLine.Event.
const (
	LogStart     = logs.EventStart
	LogElsewhere = logs.EventElsewhere
	LogEnd       = logs.EventEnd
)

// LogLine is one line of a child's output. All but Stream and Text is there only if details are
// asked for, and as far as the node knows them.
type LogLine struct {
	// Stream is stdout for the output of hooks, and selfware for what the node says about runs.
	Stream string    `json:"stream" enum:"stdout,stderr,selfware"`
	Text   string    `json:"text"`
	Time   time.Time `json:"time,omitzero"`    // by the clock of its node
	Source string    `json:"source,omitempty"` // the stream, or the name of a hook
	Run    int       `json:"run,omitempty"`    // counts the runs of the child on its node from 1, and those of a job in the cluster
	Epoch  uint64    `json:"epoch,omitempty"`  // SELFWARE_EPOCH of that run
	// Event is set if the line is no output: a run starts, sends its output elsewhere, or ends.
	Event string `json:"event,omitempty" enum:"start,elsewhere,end"`
	// Partial: the line has not ended, and the next one of this source continues it.
	Partial bool `json:"partial,omitempty"`
}

// logPart is a LogLine as it is sent. The client puts the line together again.
type logPart struct {
	LogLine
	Raw  []byte `json:"raw,omitempty"`  // the text, if it is not UTF-8
	More bool   `json:"more,omitempty"` // the next part has more of the text
}

// encodeLine returns one line of JSON or, if that would be too long, several.
func encodeLine(l logs.Line) ([]byte, error) {
	if len(l.Text) < maxLogMessage {
		if data, err := encodePart(l, l.Text, false); len(data) <= maxLogMessage {
			return data, err
		}
	}
	var all []byte
	for text := l.Text; text != ""; {
		n := min(len(text), logPiece)
		for n < len(text) && n > logPiece-utf8.UTFMax && !utf8.RuneStart(text[n]) {
			n--
		}
		data, err := encodePart(l, text[:n], n < len(text))
		if err != nil {
			return nil, err
		}
		all, text = append(all, data...), text[n:]
	}
	return all, nil
}

func encodePart(l logs.Line, text string, more bool) ([]byte, error) {
	p := logPart{More: more, LogLine: LogLine{
		Stream: l.Stream, Text: text, Time: l.Time, Source: l.Source, Run: l.Run, Epoch: l.Epoch, Event: l.Event, Partial: l.Partial,
	}}
	if l.Source != "" && !utf8.ValidString(text) {
		p.Raw = []byte(text)
	}
	data, err := json.Marshal(p)
	return append(data, '\n'), err
}
