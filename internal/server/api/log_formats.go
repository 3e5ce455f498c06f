package api

import (
	"bytes"
	"encoding/json"
	"net/http"
	"strings"
	"unicode/utf8"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/process/runner/logs"
	"github.com/selfware/selfware/internal/wire/logstream"
)

// logFormat encodes the answer of GET /v1/logs. Its methods add to buf.
type logFormat interface {
	contentType() string
	encodeLine(buf *bytes.Buffer, l logs.Line) error
	encodeProblem(buf *bytes.Buffer, p *apitype.Problem)
	encodeKeepAlive(buf *bytes.Buffer)
}

// chooseLogFormat returns JSON, unless the client asks for the binary format.
func chooseLogFormat(r *http.Request) logFormat {
	if strings.Contains(r.Header.Get("Accept"), logstream.ContentType) {
		return &binaryLogs{}
	}
	return &jsonLogs{}
}

// binaryLogs is the format of package logstream.
type binaryLogs struct {
	message logstream.Message // reused, so that a line needs no allocation
}

func (*binaryLogs) contentType() string { return logstream.ContentType }

func (f *binaryLogs) encodeLine(buf *bytes.Buffer, l logs.Line) error {
	if l.Source == "" && !utf8.ValidString(l.Text) { // as in JSON, only details include such bytes
		l.Text = string([]rune(l.Text))
	}
	f.message = logstream.Message{
		Stream: l.Stream, Text: l.Text, Time: logstream.NewTimestamp(l.Time), Source: l.Source, Run: l.Run, Epoch: l.Epoch, Event: l.Event, Partial: l.Partial,
	}
	return f.message.Encode(buf)
}

func (f *binaryLogs) encodeProblem(buf *bytes.Buffer, p *apitype.Problem) {
	data, _ := json.Marshal(p) // a Problem has only strings and numbers
	f.message = logstream.Message{Problem: string(data)}
	_ = f.message.Encode(buf)
}

func (*binaryLogs) encodeKeepAlive(buf *bytes.Buffer) { buf.WriteString(logstream.KeepAlive) }

const (
	// maxLogMessage is the longest line of JSON that clients accept, including its newline.
	maxLogMessage = 1 << 20
	// maxLogPartText is the amount of text that always fits into maxLogMessage, even if every byte must
	// be escaped.
	maxLogPartText = 128 << 10
)

// jsonLogs is the format that the API's reference describes.
type jsonLogs struct {
	part logPart // reused, so that a line needs no allocation
}

// logPart is a LogLine, or a part of a long one, as it is sent in JSON. The client joins the parts.
type logPart struct {
	apitype.LogLine
	Raw  []byte `json:"raw,omitempty"`  // the text, if it is not UTF-8
	More bool   `json:"more,omitempty"` // the next part has more of the text
}

func (*jsonLogs) contentType() string { return "application/x-ndjson" }

// encodeLine adds one line of JSON or, if that would be too long, several.
func (f *jsonLogs) encodeLine(buf *bytes.Buffer, l logs.Line) error {
	if start := buf.Len(); len(l.Text) < maxLogMessage {
		if err := f.encodePart(buf, l, l.Text, false); buf.Len()-start <= maxLogMessage {
			return err
		}
		buf.Truncate(start)
	}
	for text := l.Text; text != ""; {
		n := min(len(text), maxLogPartText)
		for n < len(text) && n > maxLogPartText-utf8.UTFMax && !utf8.RuneStart(text[n]) {
			n--
		}
		if err := f.encodePart(buf, l, text[:n], n < len(text)); err != nil {
			return err
		}
		text = text[n:]
	}
	return nil
}

func (f *jsonLogs) encodePart(buf *bytes.Buffer, l logs.Line, text string, more bool) error {
	f.part = logPart{More: more, LogLine: apitype.LogLine{
		Stream: l.Stream, Text: text, Time: l.Time, Source: l.Source, Run: l.Run, Epoch: l.Epoch, Event: l.Event, Partial: l.Partial,
	}}
	if l.Source != "" && !utf8.ValidString(text) {
		f.part.Raw = []byte(text)
	}
	return json.NewEncoder(buf).Encode(&f.part)
}

func (*jsonLogs) encodeProblem(buf *bytes.Buffer, p *apitype.Problem) {
	_ = json.NewEncoder(buf).Encode(map[string]*apitype.Problem{"problem": p}) // a Problem has only strings and numbers
}

func (*jsonLogs) encodeKeepAlive(buf *bytes.Buffer) { buf.WriteByte('\n') }
