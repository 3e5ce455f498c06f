package action_test

import (
	"reflect"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/wire/action"
	"github.com/selfware/selfware/view"
)

func TestViewKnowsEachOperation(t *testing.T) {
	field, _ := reflect.TypeFor[view.Action]().FieldByName("Operation")
	if got, want := field.Tag.Get("enum"), strings.Join(action.Names(), ","); got != want {
		t.Errorf("the enum of view.Action.Operation is %s, want %s", got, want)
	}
}
