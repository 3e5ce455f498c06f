package source

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/remote/download"
	"github.com/selfware/selfware/tree"
)

const maxRedirects = 10

// downloadFile returns a file with the verified content of f.URL, and its size. The file has no name, so it is gone when
// it is closed or the process is killed.
func downloadFile(ctx context.Context, f tree.Files, progress func(done, total int64), lim limits) (*os.File, int64, error) {
	if f.SHA256 == "" {
		return nil, 0, errors.New("a URL needs its checksum; add sha256")
	}
	file, err := os.CreateTemp("", "selfware-download-")
	if err != nil {
		return nil, 0, tempFileError(err)
	}
	hash := sha256.New()
	var size int64
	if err = os.Remove(file.Name()); err == nil {
		size, err = copyFromURL(ctx, f.URL, io.MultiWriter(file, hash), progress, lim)
	}
	if got := hex.EncodeToString(hash.Sum(nil)); err == nil && got != f.SHA256 {
		err = fmt.Errorf("the download (%s) has the checksum %s, but the tree file says %s; "+
			"check the URL, and change sha256 only if you trust the new content", textutil.Bytes(size), got, f.SHA256)
	}
	if err != nil {
		file.Close()
		return nil, 0, err
	}
	return file, size, nil
}

func tempFileError(err error) error {
	return fmt.Errorf("cannot create a temporary file in %q: %w; set TMPDIR to another folder", os.TempDir(), withoutPath(err))
}

// copyFromURL writes the content of a URL to w, and returns its size.
func copyFromURL(ctx context.Context, address string, w io.Writer, progress func(done, total int64), lim limits) (int64, error) {
	body, err := lim.patience.Open(ctx, newClient(lim.patience), address, download.UnknownSize)
	if err != nil {
		return 0, explainNetHTTPError(ctx, err)
	}
	defer body.Close()
	limit := lim.onDisk()
	if body.Size() > limit.bytes {
		return 0, limit.exceeded
	}
	counter := &progressWriter{report: func(done int64) {
		if progress != nil {
			progress(done, body.Size())
		}
	}}
	size, err := io.Copy(io.MultiWriter(w, counter), limitedReader{ctx, body, &limit})
	if err != nil {
		return 0, explainNetHTTPError(ctx, err)
	}
	return size, nil
}

func newClient(patience download.Policy) *http.Client {
	return &http.Client{
		// With compression, a server could make the client unpack a .tar.gz before its checksum is computed.
		Transport: patience.Guard(&http.Transport{Proxy: http.ProxyFromEnvironment, DisableCompression: true, DisableKeepAlives: true}),
		CheckRedirect: func(next *http.Request, earlier []*http.Request) error {
			next.Header.Del("Referer") // it would give the query to the next server
			if len(earlier) > maxRedirects {
				return fmt.Errorf("the server redirects more than %d times", maxRedirects)
			}
			return nil
		},
	}
}

// explainNetHTTPError describes a failed request without the URLs that package net/http puts in its errors.
func explainNetHTTPError(ctx context.Context, err error) error {
	if withURL, ok := errors.AsType[*url.Error](err); ok {
		err = withURL.Err
	}
	switch {
	case ctx.Err() != nil:
		err = context.Cause(ctx)
	case errors.Is(err, download.ErrBrokenOff) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, io.EOF):
		err = errors.New("the connection was closed before the end of the file; try again")
	case strings.Contains(err.Error(), "Location header"):
		err = errors.New("the server redirects to an invalid URL")
	case strings.Contains(err.Error(), "malformed HTTP") || strings.Contains(err.Error(), "malformed MIME"):
		err = errors.New("the server's answer is not valid HTTP") // the error quotes the answer, which may repeat the request
	}
	return fmt.Errorf("cannot download it: %w", withoutPath(err))
}

// progressWriter reports how many bytes have been written to it.
type progressWriter struct {
	done   int64
	report func(done int64)
}

func (w *progressWriter) Write(p []byte) (int, error) {
	w.done += int64(len(p))
	w.report(w.done)
	return len(p), nil
}

// lastElement returns what follows the last slash in the path of a URL, without escapes.
func lastElement(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return ""
	}
	return u.Path[strings.LastIndexByte(u.Path, '/')+1:]
}
