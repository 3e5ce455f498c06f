package client

import (
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/view"
)

// UnconfirmedError is the error of a change that would lose data or open something. Nothing was done. To go ahead, repeat the
// change with the client that [Client.Confirm] returns for its Risks.
type UnconfirmedError struct {
	Risks   []view.Risk
	problem *apitype.Problem
}

// Error lists the risks.
func (e *UnconfirmedError) Error() string { return e.problem.Detail }

// Unwrap returns the answer, which has the code unconfirmed.
func (e *UnconfirmedError) Unwrap() error { return e.problem }

// Confirm returns a client whose changes go ahead despite these risks. They still fail if they have any other risk.
func (c *Client) Confirm(risks []view.Risk) *Client {
	copy := *c
	copy.confirmation = view.FormatConfirmation(risks)
	return &copy
}

// errorFromProblem returns the error for an answer of a node.
func errorFromProblem(p *apitype.Problem) error {
	if p.Code == apitype.CodeUnconfirmed {
		return &UnconfirmedError{p.Risks, p}
	}
	return p
}
