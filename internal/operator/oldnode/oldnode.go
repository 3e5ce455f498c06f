package oldnode

import (
	"errors"
	"slices"
	"strings"

	"github.com/selfware/selfware/api/apitype"
)

// LacksRoute reports whether err says that a node does not have the route of a request.
func LacksRoute(err error) bool {
	p, answered := errors.AsType[*apitype.Problem](err)
	return answered && p.Code == apitype.CodeNotFound && strings.Contains(p.Detail, "; /openapi.json lists ")
}

// LacksQueryParameter reports whether err says that a node does not know a query parameter of a request.
func LacksQueryParameter(err error) bool {
	p, answered := errors.AsType[*apitype.Problem](err)
	return answered && slices.ContainsFunc(p.Errors, func(m apitype.Mistake) bool { return m.Message == "unknown query parameter" })
}

// LacksField reports whether err says that a node does not know a field in the body of a request.
func LacksField(err error) bool {
	p, answered := errors.AsType[*apitype.Problem](err)
	return answered && slices.ContainsFunc(p.Errors, func(m apitype.Mistake) bool { return m.Message == "unexpected property" })
}
