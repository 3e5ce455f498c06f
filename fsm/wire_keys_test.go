package fsm

import (
	"cmp"
	"reflect"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/wire/link"
)

// TestWireKeysAreUnique: of two fields with one key the encoder writes neither, and says nothing.
func TestWireKeysAreUnique(t *testing.T) {
	var types []reflect.Type
	for _, root := range []any{Entry{}, snapshot{}, link.Up{}, link.Down{}} {
		types = appendReachableTypes(reflect.TypeOf(root), types)
	}
	for _, typ := range types {
		if typ.Kind() != reflect.Struct {
			continue
		}
		owners := make(map[string]string)
		for f := range typ.Fields() {
			key, _, _ := strings.Cut(cmp.Or(f.Tag.Get("cbor"), f.Tag.Get("json")), ",")
			key = cmp.Or(key, f.Name)
			if other := owners[key]; other != "" && key != "-" {
				t.Errorf("%v: %s and %s both have the key %s", typ, other, f.Name, key)
			}
			owners[key] = f.Name
		}
	}
}
