package api

import (
	"net/http"
	"reflect"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/wire/emptyname"
)

// This file refuses requests with empty names at the node that receives them. A route cannot do that, because its input is
// the same for an empty name as for none.

// checkNamesInURL refuses a request with an empty name in its path or its query.
func checkNamesInURL(r *http.Request, rule routeRule) *apitype.Problem {
	query := r.URL.Query()
	for _, filter := range rule.filtersSentEmpty {
		if query.Get(filter) == "" {
			query.Del(filter)
		}
	}
	if err := emptyname.CheckURL(r.URL.Path, query); err != nil {
		return badRequest("%v", err)
	}
	return nil
}

// checkNamesInBody refuses a request with an empty name in its body.
func checkNamesInBody(j *bufferedRequest, rule routeRule) *apitype.Problem {
	if !rule.hasJSONBody || j.kind == restore { // a backup is large, and no names come with it
		return nil
	}
	if err := emptyname.CheckBody(j.body); err != nil {
		return badRequest("%v", err)
	}
	return nil
}

// hasJSONBody reports whether huma decodes the body of a request into an input of type I.
func hasJSONBody[I any]() bool {
	_, has := reflect.TypeFor[I]().FieldByName("Body")
	return has
}
