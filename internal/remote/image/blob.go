package image

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"io"

	v1 "github.com/google/go-containerregistry/pkg/v1"

	"github.com/selfware/selfware/internal/base/textutil"
)

// These limit each manifest, index and configuration. A short value takes far more memory than its text.
const (
	maxDocumentBytes  = 8 << 20
	maxDocumentValues = 100_000
)

var errDocumentTooLarge = limitError(fmt.Sprintf("a manifest, an index or a configuration has more than %s or %d values",
	textutil.Bytes(maxDocumentBytes), maxDocumentValues))

// blob is a layer, a configuration or a manifest as it is stored.
type blob struct {
	size   int64   // negative if it is not known
	digest v1.Hash // zero if it is not known
	open   func() (io.ReadCloser, error)
	// isLocal is set if open is cheap and returns an io.Seeker.
	isLocal bool
}

// openVerified returns a reader that fails at the end if the content does not have the blob's size and digest.
func (b blob) openVerified() (io.ReadCloser, error) {
	if b.digest == (v1.Hash{}) {
		return b.open()
	}
	sum, err := v1.Hasher(b.digest.Algorithm)
	if err != nil {
		return nil, err
	}
	content, err := b.open()
	if err != nil {
		return nil, err
	}
	return &verifiedReader{ReadCloser: content, want: b, sum: sum}, nil
}

type verifiedReader struct {
	io.ReadCloser
	want blob
	sum  hash.Hash
	done int64
}

func (r *verifiedReader) Read(p []byte) (int, error) {
	n, err := r.ReadCloser.Read(p)
	r.sum.Write(p[:n])
	r.done += int64(n)
	isTooLong := r.want.size >= 0 && r.done > r.want.size
	if isTooLong || errors.Is(err, io.EOF) && hex.EncodeToString(r.sum.Sum(nil)) != r.want.digest.Hex {
		return 0, checksumError{r.want.digest}
	}
	return n, err
}

// checksumError means that the content of a blob does not have its digest.
type checksumError struct{ digest v1.Hash }

func (e checksumError) Error() string {
	return fmt.Sprintf("the checksum of the blob %.19s does not match its digest", e.digest.String())
}

// readDocument verifies a blob, and decodes its JSON.
func readDocument[T any](b blob, into *T) error {
	text, err := readDocumentText(b)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, into)
}

// readDocumentText verifies a blob, and returns its content if that is within the limits of a document.
func readDocumentText(b blob) ([]byte, error) {
	if b.size > maxDocumentBytes {
		return nil, errDocumentTooLarge
	}
	content, err := b.openVerified()
	if err != nil {
		return nil, err
	}
	defer content.Close()
	text, err := io.ReadAll(io.LimitReader(content, maxDocumentBytes+1))
	if err != nil {
		return nil, err
	}
	if len(text) > maxDocumentBytes || countSeparators(text) >= maxDocumentValues {
		return nil, errDocumentTooLarge
	}
	return text, nil
}

// countSeparators returns the number of commas between the values of a JSON text.
func countSeparators(text []byte) (count int) {
	inString := false
	for i := 0; i < len(text); i++ {
		switch {
		case text[i] == '\\':
			i++
		case text[i] == '"':
			inString = !inString
		case text[i] == ',' && !inString:
			count++
		}
	}
	return count
}
