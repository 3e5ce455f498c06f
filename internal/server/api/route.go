package api

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
)

// This file turns a row of the table in routes.go into a handler, a rule and an entry in the OpenAPI document.

// route is the rest of a row in the table of routes.
type route struct {
	id   string    // the operationId in the OpenAPI document
	risk routeRisk // required unless the method is GET

	// secretBody keeps the body out of the request id, which the state stores.
	secretBody bool
	// staleByDefault makes the node answer from its own replica, unless the request has fresh=true.
	staleByDefault bool
	// filtersSentEmpty are the query parameters that the command and the Go client of version 0.9 send even if they are not set.
	filtersSentEmpty []string

	summary, description string
	// documentedPath is the path in the OpenAPI document. By default it is the route's path, with {name} for {name...}: there
	// a slash in the name is written %2F, which the route accepts as well.
	documentedPath string
	status         int                       // of a successful answer, if it has no body
	request        *huma.RequestBody         // set if the handler reads the body itself
	response       map[string]*huma.Response // set if the answer is not JSON
}

// routeRisk says whether the requests of a route can lose data or open something. The OpenAPI document has it as x-risk.
type routeRisk string

const (
	// harmless requests lose no data and open nothing.
	harmless routeRisk = "none"
	// sideEffect requests may do that as a side effect, and then need a confirmation. See confirm.go.
	sideEffect routeRisk = "side_effect"
	// purpose requests exist to delete, replace or open the object that they name, so they need no confirmation.
	purpose routeRisk = "purpose"
)

// routeRule says how the requests of a route are served, and who may send them.
type routeRule struct {
	route
	kind requestKind
	role access.Role // the lowest role that may use the route
	// wholeCluster is true if a caller with rights for only one tree may not use the route at all.
	wholeCluster bool
	hasJSONBody  bool
}

// router finds the handler and the rule for a request.
type router struct {
	mux   *http.ServeMux
	rules map[string]routeRule // by pattern
}

// ruleFor returns the rule for a request, and whether the request has a route. If no rule is known, the request is local
// and for administrators only.
func (rt router) ruleFor(r *http.Request) (rule routeRule, hasRoute bool) {
	_, pattern := rt.mux.Handler(r)
	rule, known := rt.rules[pattern]
	if !known {
		rule.role = access.Admin
	}
	return rule, pattern != ""
}

// handler answers the requests of a route.
type handler[I, O any] = func(context.Context, *I) (*O, error)

// routeGroup adds routes that have the same tag in the OpenAPI document.
type routeGroup struct {
	server *Server
	tag    string
}

// add registers a route. The pattern is a method and a path, as for [http.ServeMux].
func (g routeGroup) add[I, O any](pattern string, kind requestKind, role access.Role, handle handler[I, O], r route) {
	s := g.server
	rule := routeRule{route: r, kind: kind, role: role, wholeCluster: isAboutWholeCluster(new(I)), hasJSONBody: hasJSONBody[I]()}
	s.router.rules[pattern] = rule
	op := rule.describeOperation(pattern, g.tag)
	huma.Register(s.huma, op, func(ctx context.Context, in *I) (*O, error) {
		rights := requestInfoOf(ctx).rights
		if err := s.checkTreeScope(rights, in); err != nil {
			return nil, s.toProblem(err)
		}
		if role == access.Admin && rights.Name != "" && kind != read {
			s.log.Info("a request that takes the role admin", "operation", r.id, "by", rights.Name, "from", callerOf(ctx).Address)
		}
		out, err := handle(ctx, in)
		if redirect, ok := errors.AsType[*nodeRedirect](err); ok {
			return nil, redirect
		}
		if err != nil {
			return nil, s.toProblemFor(rights.Tree, err)
		}
		return out, nil
	})
	if path := cmp.Or(r.documentedPath, strings.Replace(op.Path, "...}", "}", 1)); path != op.Path {
		moveOperation(s.huma.OpenAPI(), op.Path, path)
	}
}

// describeOperation returns the route in the form that huma takes.
func (rule routeRule) describeOperation(pattern, tag string) huma.Operation {
	method, path, _ := strings.Cut(pattern, " ")
	op := huma.Operation{
		Method: method, Path: path, OperationID: rule.id, Tags: []string{tag}, Summary: rule.summary, Description: rule.description,
		DefaultStatus: rule.status, RequestBody: rule.request, Responses: rule.response,
		MaxBodyBytes:    rule.kind.maxBody() + 1, // readBody has already checked this
		BodyReadTimeout: -1,                      // the body is in memory already
		Extensions:      map[string]any{"x-role": rule.role},
	}
	if rule.risk != "" {
		op.Extensions["x-risk"] = rule.risk
	}
	if rule.risk == sideEffect {
		op.Parameters = []*huma.Param{{
			Name: apitype.ParamConfirm, In: "query", Schema: &huma.Schema{Type: huma.TypeString},
			Description: "The value of confirm in an answer with the code unconfirmed. It accepts the risks of that answer, and no others",
		}}
	}
	return op
}

// moveOperation moves the operation that was just added to another path of the OpenAPI document, beside the operations
// that are there already.
func moveOperation(doc *huma.OpenAPI, from, to string) {
	added, item := doc.Paths[from], cmp.Or(doc.Paths[to], &huma.PathItem{})
	item.Get, item.Put = cmp.Or(added.Get, item.Get), cmp.Or(added.Put, item.Put)
	item.Post, item.Delete = cmp.Or(added.Post, item.Post), cmp.Or(added.Delete, item.Delete)
	doc.Paths[to] = item
	delete(doc.Paths, from)
}

// rawRequest describes a request body that is not JSON, for the OpenAPI document.
func rawRequest(contentType, what string) *huma.RequestBody {
	return &huma.RequestBody{Description: what, Content: map[string]*huma.MediaType{contentType: {}}}
}

// rawResponse describes an answer that is not JSON, for the OpenAPI document.
func rawResponse(contentType, what string) map[string]*huma.Response {
	return map[string]*huma.Response{"200": {
		Description: what,
		Content:     map[string]*huma.MediaType{contentType: {Schema: &huma.Schema{Type: huma.TypeString}}},
	}}
}
