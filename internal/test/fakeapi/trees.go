package fakeapi

import (
	"context"

	"github.com/selfware/selfware/api/apitype"
)

// Steps are the states of a tree's children, one for each request. The last state stays.
type Steps [][]apitype.ChildStatus

// Fetch returns the tree in its next state.
func (s *Steps) Fetch(context.Context) ([]apitype.TreeStatus, error) {
	now := (*s)[0]
	if len(*s) > 1 {
		*s = (*s)[1:]
	}
	return []apitype.TreeStatus{{Children: now}}, nil
}
