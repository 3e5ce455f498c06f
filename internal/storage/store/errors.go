package store

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
)

// The kinds of errors. Test for them with errors.Is; the error's own text is a sentence for people. An error of a Client
// that has none of these kinds is a failure of the connection or of the store's disk, and a retry may succeed.
var (
	ErrNotFound  = errors.New("not found")
	ErrNoSpace   = errors.New("no space")
	ErrBadInput  = errors.New("bad input")
	ErrForbidden = errors.New("forbidden")
	// ErrConflict means that the request does not suit the current state: a volume is in use, or an upload lacks blocks.
	ErrConflict = errors.New("conflict")
	// ErrUnusable means that the store's folder cannot be created or opened, which an operator must fix.
	ErrUnusable = errors.New("unusable")
)

// headerError marks an answer as an error of a store, unlike an error page of a proxy.
const headerError = "Selfware-Store-Error"

// maxErrorText limits how much of an error's text a Client reads.
const maxErrorText = 8 << 10

var errorStatuses = []struct {
	kind   error
	status int
}{
	{ErrNotFound, http.StatusNotFound},
	{ErrNoSpace, http.StatusInsufficientStorage},
	{ErrBadInput, http.StatusBadRequest},
	{ErrForbidden, http.StatusForbidden},
	{ErrConflict, http.StatusConflict},
	{ErrUnusable, http.StatusFailedDependency},
}

// kindError is a sentence with a kind.
type kindError struct {
	kind error
	text string
}

func (e *kindError) Error() string { return e.text }
func (e *kindError) Unwrap() error { return e.kind }

func errorf(kind error, format string, args ...any) error {
	return &kindError{kind: kind, text: fmt.Sprintf(format, args...)}
}

// Unusable returns an error of the kind ErrUnusable with the text of err. It returns nil if err is nil.
func Unusable(err error) error {
	if err == nil {
		return nil
	}
	return errorf(ErrUnusable, "%v", err)
}

// StatusOf returns the HTTP status for the kind of err, or 500 if err has no kind.
func StatusOf(err error) int {
	for _, e := range errorStatuses {
		if errors.Is(err, e.kind) {
			return e.status
		}
	}
	if isNoSpace(err) {
		return http.StatusInsufficientStorage
	}
	return http.StatusInternalServerError
}

// WriteError answers a request with an error that a Client returns with the same kind and text.
func WriteError(w http.ResponseWriter, err error) {
	w.Header().Set(headerError, "true")
	http.Error(w, err.Error(), StatusOf(err))
}

// readError returns the error in an answer whose status is not 200.
func readError(resp *http.Response) error {
	body, _ := io.ReadAll(io.LimitReader(resp.Body, maxErrorText))
	text := strings.TrimSpace(string(body))
	if resp.Header.Get(headerError) == "" {
		return errors.New(strings.TrimSuffix("the store is not available: "+resp.Status+": "+text, ": "))
	}
	return &kindError{kind: kindOfStatus(resp.StatusCode), text: text}
}

// kindOfStatus is the reverse of StatusOf. It returns nil for other statuses.
func kindOfStatus(status int) error {
	for _, e := range errorStatuses {
		if e.status == status {
			return e.kind
		}
	}
	return nil
}
