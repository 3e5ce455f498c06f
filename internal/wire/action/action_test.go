package action_test

import (
	"io"
	"net/http"
	"reflect"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/test/fakeapi"
	"github.com/selfware/selfware/internal/wire/action"
	"github.com/selfware/selfware/view"
)

func TestViewKnowsEachOperation(t *testing.T) {
	field, _ := reflect.TypeFor[view.Action]().FieldByName("Operation")
	if got, want := field.Tag.Get("enum"), strings.Join(action.Names(), ","); got != want {
		t.Errorf("the enum of view.Action.Operation is %s, want %s", got, want)
	}
	for _, name := range action.Names() {
		if (view.Action{Operation: name}).OnNode() != strings.Contains(action.Find(name).Route, "{node}") {
			t.Errorf("%s: view.Action.OnNode does not agree with the route", name)
		}
	}
}

// fullRequest returns a request with everything that the operation takes.
func fullRequest(op action.Operation) action.Request {
	r := action.Request{Operation: op.Name, Target: "a/b c", Group: op.TakesGroup}
	switch op.Argument {
	case action.To:
		r.To = "n2"
	case action.Instances:
		r.Instances = "acme bolt"
	case action.For:
		r.For = "5m0s"
	}
	if op.TakesReason {
		r.Why = "a <test>"
	}
	return r
}

// TestEncodeAgreesWithTheClient: the dashboard and top send the same request.
func TestEncodeAgreesWithTheClient(t *testing.T) {
	sent := make(chan string, 1)
	node := fakeapi.NewServer(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		sent <- r.URL.EscapedPath() + " " + string(body)
		io.WriteString(w, "{}")
	})
	defer node.Close()
	cl, err := client.New(client.Config{API: node.URL, HTTP: node.Client()})
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range action.Names() {
		r := fullRequest(action.Find(name))
		if _, err := action.Send(t.Context(), cl, r); err != nil {
			t.Fatal(err)
		}
		path, body := r.Encode()
		if got, want := path+" "+string(body), <-sent; got != want {
			t.Errorf("%s: encoded as %s, but the client sends %s", name, got, want)
		}
	}
}
