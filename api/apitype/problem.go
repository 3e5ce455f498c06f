package apitype

import (
	"net/http"

	"github.com/selfware/selfware/view"
)

// Codes of a Problem. They are stable: programs may depend on them. docs/reference/api.md has
// them with these comments.
const (
	CodeBadRequest   = "bad_request"  // the request or the tree file is malformed; `errors` lists the mistakes
	CodeNotFound     = "not_found"    // there is no such tree, child, node or route
	CodeRefused      = "refused"      // the current state of the cluster does not allow the request
	CodeUnconfirmed  = "unconfirmed"  // the request would lose data or open something, as `risks` says; to go ahead, repeat it with `?confirm=` and the value of `confirm`
	CodeConflict     = "conflict"     // the state has changed in the meantime; read it again before you retry
	CodeBusy         = "busy"         // there are too many requests; nothing was done, so retry in a moment
	CodeNoLeader     = "no_leader"    // there is no leader; nothing was done, so it is safe to retry
	CodeUncertain    = "uncertain"    // the request may or may not have been carried out; it is safe to retry a write with the same `Idempotency-Key`
	CodeTooLarge     = "too_large"    // the request exceeds a size limit
	CodeGone         = "gone"         // the requested events are no longer kept; `detail` says where the history begins
	CodeForbidden    = "forbidden"    // the caller lacks the rights, is a page of another web site, or names a host that is not this node
	CodeUnauthorized = "unauthorized" // the cluster requires a login, and the request has no valid credential
	CodeUnreachable  = "unreachable"  // the node that has to answer cannot be reached
	CodeInternal     = "internal"     // this is a bug in selfware
)

// ParamConfirm is the query parameter with which a request accepts risks. It is no header, because a node of version 0.9 would
// not forward that.
const ParamConfirm = "confirm"

// Problem is the answer to a failed request: RFC 9457 with a code.
type Problem struct {
	Title  string `json:"title"`
	Status int    `json:"status"`
	// Code is one of the Code constants.
	Code string `json:"code" enum:"bad_request,not_found,refused,unconfirmed,conflict,busy,no_leader,uncertain,too_large,gone,forbidden,unauthorized,unreachable,internal" doc:"What went wrong, for programs"`
	// Detail is what went wrong and what to do, for people.
	Detail string `json:"detail" doc:"What went wrong and what to do, for people"`
	// Errors lists the individual mistakes in a request or in a tree file.
	Errors []Mistake `json:"errors,omitempty"`
	// Risks lists what the request would lose or open.
	Risks []view.Risk `json:"risks,omitempty" doc:"What the request would lose or open"`
	// Confirm is the value of ParamConfirm that accepts Risks. Only the code unconfirmed has it.
	Confirm string `json:"confirm,omitempty" doc:"For the code unconfirmed: the value of the query parameter confirm that accepts these risks"`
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
	return http.Header{HeaderCode: {p.Code}}
}

// ContentType returns the content type of RFC 9457.
func (p *Problem) ContentType(string) string { return "application/problem+json" }

// Settles reports whether this answer to a write is final for all attempts with the same
// Idempotency-Key. Only answers from the replicated state are final, because it knows what it has done
// for a key. All other errors occur before the state is reached, and describe only one attempt.
func (p *Problem) Settles() bool {
	return p.Code == "" || p.Code == CodeNotFound || p.Code == CodeRefused || p.Code == CodeUnconfirmed || p.Code == CodeConflict
}
