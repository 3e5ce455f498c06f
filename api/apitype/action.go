package apitype

import (
	"encoding/json"
	"net/url"
	"strings"

	"github.com/selfware/selfware/internal/wire/action"
	"github.com/selfware/selfware/view"
)

// EncodeAction returns the path and the JSON body of the POST request that carries out an action. The body is nil if the
// request needs none. If the request has no field for a reason, a.Why is left out.
func EncodeAction(a view.Action) (path string, body []byte, err error) {
	if err := a.Check(); err != nil {
		return "", nil, err
	}
	op := action.Find(a.Operation)
	if !op.TakesReason {
		a.Why = ""
	}
	switch {
	case op.Argument == action.Size:
		body, err = json.Marshal(Scale{Path: a.Target, Size: a.Size})
	case op.Name == action.AddInstances:
		body, err = json.Marshal(InstanceChange{Path: a.Target, Add: strings.Fields(a.Instances)})
	case op.Name == action.RemoveInstances:
		body, err = json.Marshal(InstanceChange{Path: a.Target, Remove: strings.Fields(a.Instances)})
	case !op.OnNode():
		body, err = json.Marshal(Ask{Path: a.Target, To: a.To, Why: a.Why, Version: a.Version, Group: a.Group, Rolling: a.Rolling, AtOnce: a.AtOnce})
	case op.Argument == action.For:
		body, err = json.Marshal(PauseNode{For: a.For, Why: a.Why})
	case op.TakesReason:
		body, err = json.Marshal(ResumeNode{Why: a.Why})
	case a.Force:
		body, err = json.Marshal(Drain{Force: true})
	}
	return strings.Replace(op.Route, "{node}", url.PathEscape(a.Target), 1), body, err
}
