package logstream

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/fxamacker/cbor/v2"
)

// ContentType is the media type of the format.
const ContentType = "application/vnd.selfware.logs+cbor-seq"

// KeepAlive is the encoding of an empty Message.
const KeepAlive = "\xa0"

// maxMessage is twice the longest line that a node sends.
const maxMessage = 8 << 20

// Message is a line of a log, or the error that ends the stream. It is empty if it only keeps the connection alive.
// The numbers of its fields never change, and unknown numbers are ignored.
type Message struct {
	// These fields are as in apitype.LogLine.
	Stream  string    `cbor:"1,keyasint,omitempty"`
	Text    string    `cbor:"2,keyasint,omitempty"`
	Time    Timestamp `cbor:"3,keyasint,omitempty"`
	Source  string    `cbor:"4,keyasint,omitempty"`
	Run     int       `cbor:"5,keyasint,omitempty"`
	Epoch   uint64    `cbor:"6,keyasint,omitempty"`
	Event   string    `cbor:"7,keyasint,omitempty"`
	Partial bool      `cbor:"8,keyasint,omitempty"`

	Problem string `cbor:"9,keyasint,omitempty"` // an apitype.Problem in JSON
}

// Timestamp is a time in Unix nanoseconds, or 0 if the time is unknown.
type Timestamp int64

// NewTimestamp converts a time, which may be zero.
func NewTimestamp(t time.Time) Timestamp {
	if t.IsZero() {
		return 0
	}
	return Timestamp(t.UnixNano())
}

// UTC is the inverse of NewTimestamp.
func (t Timestamp) UTC() time.Time {
	if t == 0 {
		return time.Time{}
	}
	return time.Unix(0, int64(t)).UTC()
}

// Strings are sent as bytes, since they need not be UTF-8. The options are valid, so there is no error.
var (
	encoding, _ = cbor.EncOptions{String: cbor.StringToByteString}.UserBufferEncMode()
	decoding, _ = cbor.DecOptions{ByteStringToString: cbor.ByteStringToStringAllowed}.DecMode()
)

// Encode adds m to buf.
func (m *Message) Encode(buf *bytes.Buffer) error { return encoding.MarshalToBuffer(m, buf) }

// Decoder reads the messages of one stream.
type Decoder struct {
	limited io.LimitedReader
	cbor    *cbor.Decoder
}

// NewDecoder returns a Decoder that reads from r.
func NewDecoder(r io.Reader) *Decoder {
	d := &Decoder{limited: io.LimitedReader{R: r}}
	d.cbor = decoding.NewDecoder(&d.limited)
	return d
}

// Decode replaces m with the next message. It returns io.EOF at the end of the stream.
func (d *Decoder) Decode(m *Message) error {
	*m, d.limited.N = Message{}, maxMessage
	err := d.cbor.Decode(m)
	if errors.Is(err, io.ErrUnexpectedEOF) && d.limited.N == 0 {
		return fmt.Errorf("a message has more than %d bytes", maxMessage)
	}
	return err
}
