package api

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/process/runner/logs"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

func newProblem(status int, code, detail string) *apitype.Problem {
	return &apitype.Problem{Title: http.StatusText(status), Status: status, Code: code, Detail: detail}
}

// checkFirstAdvice is the advice for requests that are not safe to send again. See uncertainProblem for
// requests that are.
const checkFirstAdvice = textutil.CheckFirstAdvice

// errorMappings maps errors to answers. The first match is used.
var errorMappings = []struct {
	err    error
	status int
	code   string
	advice string
}{
	{cluster.ErrNotLeader, http.StatusMisdirectedRequest, apitype.CodeNoLeader, ""},
	{cluster.ErrUncertain, http.StatusServiceUnavailable, apitype.CodeUncertain, checkFirstAdvice},
	{cluster.ErrStopping, http.StatusServiceUnavailable, apitype.CodeUncertain, checkFirstAdvice},
	{cluster.ErrNoMajority, http.StatusServiceUnavailable, apitype.CodeRefused, ""},
	{cluster.ErrBusy, http.StatusServiceUnavailable, apitype.CodeBusy, textutil.NothingWasDone + "; retry in a moment"},
	{spec.ErrTooLarge, http.StatusRequestEntityTooLarge, apitype.CodeTooLarge, "split the tree into smaller ones, or use replicas for children that are alike"},
	{cluster.ErrTooLarge, http.StatusRequestEntityTooLarge, apitype.CodeTooLarge, "split the tree into smaller ones, or apply fewer trees at once"},
	{view.ErrAction, http.StatusBadRequest, apitype.CodeBadRequest, ""},
	{fsm.ErrUnknownNode, http.StatusNotFound, apitype.CodeNotFound, ""},
	{fsm.ErrUnknownTree, http.StatusNotFound, apitype.CodeNotFound, ""},
	{fsm.ErrChanged, http.StatusPreconditionFailed, apitype.CodeConflict, "read it again before you retry"},
	{tree.ErrUnknown, http.StatusNotFound, apitype.CodeNotFound, ""},
	{tree.ErrRefused, http.StatusConflict, apitype.CodeRefused, ""},
	{tree.ErrStale, http.StatusConflict, apitype.CodeConflict, "check the current state before you retry"},
	{logs.ErrNone, http.StatusNotFound, apitype.CodeNotFound, "the child has not run there, or its files are gone"},
	{logs.ErrTooManyFollowers, http.StatusServiceUnavailable, apitype.CodeBusy, "stop other `logs --follow` first"},
	{context.DeadlineExceeded, http.StatusServiceUnavailable, apitype.CodeUncertain, "it took too long; " + checkFirstAdvice},
	{context.Canceled, http.StatusServiceUnavailable, apitype.CodeUncertain, checkFirstAdvice},
}

// toProblem converts an error into an answer. This is the only place where that happens. Node ids in the
// text become names. An unknown error is reported as a bug in selfware.
func (s *localState) toProblem(err error) *apitype.Problem {
	return s.toProblemWithDefault(err, apitype.CodeInternal)
}

// toProblemFor is like toProblem, for a caller with rights for onlyTree. A Problem was written for its caller, and the
// mistakes in a file quote only that file.
func (s *localState) toProblemFor(onlyTree string, err error) *apitype.Problem {
	p := s.toProblem(hideCycle(onlyTree, err))
	if _, isProblem := errors.AsType[*apitype.Problem](err); !isProblem && p.Errors == nil {
		p.Detail = s.hideOtherPaths(onlyTree, p.Detail)
	}
	return p
}

// toProblemWithDefault is like toProblem, but uses defaultCode for unknown errors.
func (s *localState) toProblemWithDefault(err error, defaultCode string) *apitype.Problem {
	if p, ok := errors.AsType[*apitype.Problem](err); ok {
		return p
	}
	if mistakes, ok := errors.AsType[spec.Errors](err); ok {
		return invalidFileProblem(mistakes)
	}
	text := s.currentNodeNames().replaceIDs(err.Error())
	for _, o := range errorMappings {
		if errors.Is(err, o.err) {
			if o.advice != "" {
				text += "; " + o.advice
			}
			return newProblem(o.status, o.code, text)
		}
	}
	if defaultCode == apitype.CodeInternal {
		return newProblem(http.StatusInternalServerError, apitype.CodeInternal, text)
	}
	return newProblem(http.StatusConflict, defaultCode, text)
}

// invalidFileProblem converts the mistakes in a tree file into an answer.
func invalidFileProblem(mistakes spec.Errors) *apitype.Problem {
	p := newProblem(http.StatusBadRequest, apitype.CodeBadRequest, mistakes.Error())
	for _, m := range mistakes {
		p.Errors = append(p.Errors, apitype.Mistake{
			Message: m.Msg, Line: m.Line, Column: m.Column, Text: m.Text, Hint: m.Hint, Path: m.Path,
		})
	}
	return p
}

func notFound(format string, args ...any) *apitype.Problem {
	return newProblem(http.StatusNotFound, apitype.CodeNotFound, fmt.Sprintf(format, args...))
}

func badRequest(format string, args ...any) *apitype.Problem {
	return newProblem(http.StatusBadRequest, apitype.CodeBadRequest, fmt.Sprintf(format, args...))
}

// writeProblem writes an error without huma.
func writeProblem(w http.ResponseWriter, p *apitype.Problem) {
	maps.Copy(w.Header(), p.GetHeaders())
	w.Header().Set("Content-Type", p.ContentType(""))
	if p.Code == apitype.CodeBusy {
		w.Header().Set("Retry-After", "1")
	}
	w.WriteHeader(p.Status)
	_ = json.NewEncoder(w).Encode(p) // if this fails, the client is gone or sees an incomplete answer
}

// newHuma returns a huma API on mux. Huma configures error reporting and the encoding of empty lists
// through package variables, which init sets below. No other package of selfware uses huma.
func newHuma(mux *http.ServeMux, c huma.Config) huma.API {
	c.Components.Schemas = huma.NewMapRegistry("#/components/schemas/", schemaName)
	return humago.New(mux, c)
}

func init() {
	huma.DefaultArrayNullable = false
	huma.NewError = func(status int, msg string, errs ...error) huma.StatusError {
		return problemFromHuma(status, msg, errs)
	}
}

// problemFromHuma converts huma's validation errors into a Problem.
func problemFromHuma(status int, msg string, errs []error) *apitype.Problem {
	code := apitype.CodeBadRequest
	switch {
	case status == http.StatusRequestEntityTooLarge:
		code = apitype.CodeTooLarge
	case status == http.StatusUnprocessableEntity:
		status = http.StatusBadRequest
	case status >= 500:
		code = apitype.CodeInternal
	}
	p := newProblem(status, code, msg)
	var parts []string
	for _, err := range errs {
		m := apitype.Mistake{Message: err.Error()}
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
