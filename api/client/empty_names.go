package client

import (
	"maps"
	"net/http"
	"net/url"
	"slices"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/wire/emptyname"
)

// checkNames refuses a request with an empty name, in the same way as a node of this release.
func (r *request) checkNames() error {
	path, err := url.PathUnescape(r.path)
	if err == nil {
		err = emptyname.CheckURL(path, r.query)
	}
	if err == nil && r.contentType == "application/json" && !r.slow { // a slow request has a whole backup, and no names
		err = emptyname.CheckBody(r.body)
	}
	if err != nil {
		const status = http.StatusBadRequest
		return &apitype.Problem{Title: http.StatusText(status), Status: status, Code: apitype.CodeBadRequest, Detail: err.Error()}
	}
	return nil
}

// omitIfEmpty removes those of the optional parameters from a query that the caller has not set.
func omitIfEmpty(query url.Values, optional ...string) url.Values {
	maps.DeleteFunc(query, func(key string, values []string) bool { return values[0] == "" && slices.Contains(optional, key) })
	return query
}
