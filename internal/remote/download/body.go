package download

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"

	"github.com/selfware/selfware/internal/base/wait"
)

// UnknownSize stands for the size of a file that nobody has stated.
const UnknownSize = -1

// ErrBrokenOff means that a download has ended early, and that the server did not send the rest.
var ErrBrokenOff = errors.New("the connection was closed before the end of the file, several times")

// Body is the content of a file that is being downloaded.
type Body struct {
	ctx     context.Context
	policy  Policy
	client  *http.Client
	address string
	size    int64

	answer io.ReadCloser // nil between two requests
	done   int64
	err    error // what Read returns from now on
	// refusesRanges is set once the server has answered a Range header with an error or with the wrong part.
	refusesRanges bool
	// resumes and stalls are counted since done had the value countedFrom.
	resumes, stalls int
	countedFrom     int64
}

// Open begins to download a file. size is the size that the file must have, or UnknownSize. The transport of the client
// should come from Guard. The caller must close the result.
func (p Policy) Open(ctx context.Context, client *http.Client, address string, size int64) (*Body, error) {
	b := &Body{ctx: ctx, policy: p, client: client, address: address, size: size}
	if err := p.Retry(ctx, b.requestRest); err != nil {
		return nil, err
	}
	return b, nil
}

// Size returns the size of the file, or UnknownSize.
func (b *Body) Size() int64 { return b.size }

// Close ends the download.
func (b *Body) Close() error {
	if b.answer == nil {
		return nil
	}
	answer := b.answer
	b.answer, b.err = nil, cmp.Or(b.err, http.ErrBodyReadAfterClose)
	return answer.Close()
}

// Read implements io.Reader.
func (b *Body) Read(p []byte) (n int, err error) {
	for n == 0 && len(p) > 0 && b.err == nil {
		n, err = b.answer.Read(p)
		b.done += int64(n)
		switch {
		case err == nil:
		case b.size == UnknownSize && err == io.EOF, b.size != UnknownSize && b.done >= b.size:
			b.err = io.EOF
		default:
			b.err = b.resumeAfter(err)
		}
	}
	return n, b.err
}

// resumeAfter replaces the answer that has failed with cause. The server has sent a part of the file, so any error may pass.
func (b *Body) resumeAfter(cause error) error {
	_ = b.answer.Close() // it has failed already
	b.answer = nil
	if b.done-b.countedFrom >= minProgress {
		b.resumes, b.stalls, b.countedFrom = 0, 0, b.done
	}
	for ; cause != nil; cause = b.requestRest() {
		if isStall(cause) {
			b.stalls++
		}
		switch {
		case b.ctx.Err() != nil:
			return context.Cause(b.ctx)
		case b.resumes == maxResumes && (errors.Is(cause, io.EOF) || errors.Is(cause, io.ErrUnexpectedEOF)):
			return ErrBrokenOff // readers of archives would take io.EOF for the end
		case b.resumes == maxResumes, b.stalls == maxStalls:
			return cause
		case b.resumes > 0 && !wait.Sleep(b.ctx, b.policy.Pause<<(b.resumes-1)):
			return context.Cause(b.ctx)
		}
		b.resumes++
	}
	return nil
}

// requestRest sets b.answer to what follows the first b.done bytes of the file.
func (b *Body) requestRest() error {
	request, err := http.NewRequestWithContext(b.ctx, http.MethodGet, b.address, nil)
	if err != nil {
		return errors.New("the URL is invalid")
	}
	if b.done > 0 && !b.refusesRanges {
		request.Header.Set("Range", fmt.Sprintf("bytes=%d-", b.done))
	}
	response, err := b.client.Do(request)
	if err != nil {
		return err
	}
	start, err := b.findStart(response)
	if err == nil {
		_, err = io.CopyN(io.Discard, response.Body, b.done-start)
	}
	if err != nil {
		response.Body.Close()
		return err
	}
	b.answer = response.Body
	return nil
}

// findStart returns the position in the file at which an answer begins, which is at most b.done.
func (b *Body) findStart(response *http.Response) (start int64, err error) {
	switch response.StatusCode {
	case http.StatusOK:
		if b.size == UnknownSize {
			b.size = response.ContentLength
		}
		if response.ContentLength > b.size {
			return 0, fmt.Errorf("the server offers %d bytes, but the file has %d", response.ContentLength, b.size)
		}
		return 0, nil
	case http.StatusPartialContent:
		var end, size int64
		found, _ := fmt.Sscanf(response.Header.Get("Content-Range"), "bytes %d-%d/%d", &start, &end, &size) // the size may be "*"
		if found < 2 || start < 0 || start > b.done {
			b.refusesRanges = true
			return 0, errors.New("the server sends the wrong part of the file")
		}
		if found == 3 && size > end && b.size == UnknownSize {
			b.size = size
		}
		return start, nil
	case http.StatusBadRequest, http.StatusRequestedRangeNotSatisfiable, http.StatusNotImplemented:
		b.refusesRanges = true
	}
	return 0, StatusError(response.StatusCode)
}
