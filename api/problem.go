package api

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/runner/logs"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// Codes of a Problem. They are stable: programs may depend on them. docs/reference/api.md has
// them with these comments.
const (
	CodeBadRequest   = "bad_request"  // the request or the tree file is malformed; `errors` lists the mistakes
	CodeNotFound     = "not_found"    // there is no such tree, child, node or route
	CodeRefused      = "refused"      // the state of the cluster does not allow it
	CodeConflict     = "conflict"     // the state has changed in the meantime; read it again before you retry
	CodeBusy         = "busy"         // there are too many requests; nothing was done, so retry in a moment
	CodeNoLeader     = "no_leader"    // there is no leader; nothing was done, so it is safe to retry
	CodeUncertain    = "uncertain"    // it may or may not have been done; with the same `Idempotency-Key` it is safe to retry a write
	CodeTooLarge     = "too_large"    // it exceeds a limit on size
	CodeGone         = "gone"         // such old events are no longer kept; `detail` says where the history begins
	CodeForbidden    = "forbidden"    // the caller may not do it, is a page of another web site, or names a host that is not this node
	CodeUnauthorized = "unauthorized" // the cluster wants to know who asks, and the request has no credential that counts
	CodeUnreachable  = "unreachable"  // the node that has to answer cannot be reached
	CodeInternal     = "internal"     // this is a bug in selfware
)

// Problem is the answer to a failed request: RFC 9457 with a code.
type Problem struct {
	Title  string `json:"title"`
	Status int    `json:"status"`
	// Code is one of the Code constants.
	Code string `json:"code" enum:"bad_request,not_found,refused,conflict,busy,no_leader,uncertain,too_large,gone,forbidden,unauthorized,unreachable,internal" doc:"What went wrong, for programs"`
	// Detail is what went wrong and what to do, for people.
	Detail string `json:"detail" doc:"What went wrong and what to do, for people"`
	// Errors are the single mistakes of a request or of a tree file.
	Errors []Mistake `json:"errors,omitempty"`
}

// Mistake is one error in a request. For a tree file it has a line and a column.
type Mistake struct {
	Message  string `json:"message"`
	Location string `json:"location,omitempty" doc:"Where in the request, such as query.limit"`
	Line     int    `json:"line,omitempty"`
	Column   int    `json:"column,omitempty"`
	Text     string `json:"text,omitempty" doc:"The offending text"`
	Hint     string `json:"hint,omitempty"`
	Path     string `json:"path,omitempty" doc:"The child that the mistake is in"`
}

// Error returns the sentence for people.
func (p *Problem) Error() string { return p.Detail }

// GetStatus returns the HTTP status.
func (p *Problem) GetStatus() int { return p.Status }

// GetHeaders puts the code in a header, where a forwarding node can read it.
func (p *Problem) GetHeaders() http.Header {
	return http.Header{headerCode: {p.Code}}
}

// ContentType returns the content type of RFC 9457.
func (p *Problem) ContentType(string) string { return "application/problem+json" }

// Settles is true if the answer to a write is final for all attempts with the same
// Idempotency-Key. Only answers of the replicated state are, since it knows what it has done
// for a key. All other errors arise before the state is reached, and only tell about one
// attempt.
func (p *Problem) Settles() bool { return settles(p.Code) }

func settles(code string) bool {
	return code == "" || code == CodeNotFound || code == CodeRefused || code == CodeConflict
}

func newProblem(status int, code, detail string) *Problem {
	return &Problem{Title: http.StatusText(status), Status: status, Code: code, Detail: detail}
}

// checkFirst is the advice for requests that must not simply be sent again. For those that may
// be, see uncertain.
const checkFirst = "it may or may not have been done; check before you send it again"

// outcomes lists how errors are answered. The first match counts.
var outcomes = []struct {
	err    error
	status int
	code   string
	advice string
}{
	{cluster.ErrNotLeader, http.StatusMisdirectedRequest, CodeNoLeader, ""},
	{cluster.ErrUncertain, http.StatusServiceUnavailable, CodeUncertain, checkFirst},
	{cluster.ErrStopping, http.StatusServiceUnavailable, CodeUncertain, checkFirst},
	{cluster.ErrNoMajority, http.StatusServiceUnavailable, CodeRefused, ""},
	{cluster.ErrBusy, http.StatusServiceUnavailable, CodeBusy, "nothing was done; retry in a moment"},
	{cluster.ErrTooLarge, http.StatusRequestEntityTooLarge, CodeTooLarge, "split the tree into smaller ones, or apply fewer trees at once"},
	{view.ErrAction, http.StatusBadRequest, CodeBadRequest, ""},
	{fsm.ErrUnknownNode, http.StatusNotFound, CodeNotFound, ""},
	{fsm.ErrUnknownTree, http.StatusNotFound, CodeNotFound, ""},
	{fsm.ErrChanged, http.StatusPreconditionFailed, CodeConflict, "read it again before you retry"},
	{tree.ErrUnknown, http.StatusNotFound, CodeNotFound, ""},
	{tree.ErrRefused, http.StatusConflict, CodeRefused, ""},
	{tree.ErrStale, http.StatusConflict, CodeConflict, "check the present state before you retry"},
	{logs.ErrNone, http.StatusNotFound, CodeNotFound, "the child has not run there, or its files are gone"},
	{logs.ErrTooManyFollowers, http.StatusServiceUnavailable, CodeBusy, "stop other `logs --follow` first"},
	{context.DeadlineExceeded, http.StatusServiceUnavailable, CodeUncertain, "it took too long; " + checkFirst},
	{context.Canceled, http.StatusServiceUnavailable, CodeUncertain, checkFirst},
}

// problem converts an error into an answer. This is the only place where that happens. Node ids
// in the text become names. An unknown error is a bug of ours.
func (s *Server) problem(err error) *Problem { return s.problemOr(err, CodeInternal) }

// problemOr is problem with another code for unknown errors.
func (s *Server) problemOr(err error, unknown string) *Problem {
	var p *Problem
	if errors.As(err, &p) {
		return p
	}
	var mistakes spec.Errors
	if errors.As(err, &mistakes) {
		return badFile(mistakes)
	}
	text := s.names().text(err.Error())
	for _, o := range outcomes {
		if errors.Is(err, o.err) {
			if o.advice != "" {
				text += "; " + o.advice
			}
			return newProblem(o.status, o.code, text)
		}
	}
	if unknown == CodeInternal {
		return newProblem(http.StatusInternalServerError, CodeInternal, text)
	}
	return newProblem(http.StatusConflict, unknown, text)
}

// badFile converts the mistakes in a tree file into an answer.
func badFile(mistakes spec.Errors) *Problem {
	p := newProblem(http.StatusBadRequest, CodeBadRequest, mistakes.Error())
	for _, m := range mistakes {
		p.Errors = append(p.Errors, Mistake{
			Message: m.Msg, Line: m.Line, Column: m.Column, Text: m.Text, Hint: m.Hint, Path: m.Path,
		})
	}
	return p
}

func notFound(format string, args ...any) *Problem {
	return newProblem(http.StatusNotFound, CodeNotFound, fmt.Sprintf(format, args...))
}

func badRequest(format string, args ...any) *Problem {
	return newProblem(http.StatusBadRequest, CodeBadRequest, fmt.Sprintf(format, args...))
}

// writeProblem writes an error without huma.
func writeProblem(w http.ResponseWriter, p *Problem) {
	for name, values := range p.GetHeaders() {
		w.Header()[name] = values
	}
	w.Header().Set("Content-Type", p.ContentType(""))
	if p.Code == CodeBusy {
		w.Header().Set("Retry-After", "1")
	}
	w.WriteHeader(p.Status)
	_ = json.NewEncoder(w).Encode(p) // if this fails, the client is gone or sees an incomplete answer
}

// newHuma returns huma's API on mux. Huma keeps its way to report errors and to encode empty
// lists in package variables, which init sets below; no other package of ours uses huma.
func newHuma(mux *http.ServeMux, c huma.Config) huma.API {
	c.Components.Schemas = huma.NewMapRegistry("#/components/schemas/", schemaName)
	return humago.New(mux, c)
}

func init() {
	huma.DefaultArrayNullable = false
	huma.NewError = func(status int, msg string, errs ...error) huma.StatusError {
		return ofHuma(status, msg, errs)
	}
}

// ofHuma converts what huma found wrong with a request.
func ofHuma(status int, msg string, errs []error) *Problem {
	code := CodeBadRequest
	switch {
	case status == http.StatusRequestEntityTooLarge:
		code = CodeTooLarge
	case status == http.StatusUnprocessableEntity:
		status = http.StatusBadRequest
	case status >= 500:
		code = CodeInternal
	}
	p := newProblem(status, code, msg)
	var parts []string
	for _, err := range errs {
		m := Mistake{Message: err.Error()}
		if d, ok := err.(huma.ErrorDetailer); ok {
			m.Message, m.Location = d.ErrorDetail().Message, d.ErrorDetail().Location
		}
		p.Errors = append(p.Errors, m)
		parts = append(parts, strings.TrimSuffix(m.Location+": "+m.Message, ": "))
	}
	if len(parts) > 0 {
		p.Detail += ": " + strings.Join(parts, "; ")
	}
	return p
}
