package fields_test

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/treeinfo/fields"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// sameMap names the maps of the schema that have the keys of another map.
var sameMap = map[string]string{
	"first_content": "mounts",
	"template":      "child", "before_start": "hook", "after_start": "hook", "before_stop": "hook", "after_stop": "hook", "reload": "hook",
}

// collectKeys adds all keys in a part of the schema to found, each as map.key. name is that of the enclosing map.
func collectKeys(part json.RawMessage, name string, found map[string]bool) {
	var list []json.RawMessage
	var fields map[string]json.RawMessage
	if err := json.Unmarshal(part, &list); err != nil {
		_ = json.Unmarshal(part, &fields) // a plain value has no keys
	}
	for _, item := range list {
		collectKeys(item, name, found)
	}
	if other, ok := sameMap[name]; ok {
		name = other
	}
	for field, value := range fields {
		switch field {
		case "default", "examples":
		case "properties", "$defs":
			var keys map[string]json.RawMessage
			_ = json.Unmarshal(value, &keys) // both are always maps
			for key, below := range keys {
				if field == "properties" {
					found[name+"."+key] = true
				}
				collectKeys(below, key, found)
			}
		default:
			collectKeys(value, name, found)
		}
	}
}

// TestEveryKeyHasARule: whoever adds a key to the tree file must decide what a credential for one tree may do with it.
func TestEveryKeyHasARule(t *testing.T) {
	inSchema, inTable := make(map[string]bool), make(map[string]bool)
	collectKeys(spec.Schema(), "tree", inSchema)
	for _, f := range fields.All {
		for key := range strings.FieldsSeq(f.Keys) {
			inTable[key] = true
			if !inSchema[key] {
				t.Errorf("%s: %s is not a key of the tree file", f.Name, key)
			}
		}
	}
	for key := range inSchema {
		if !inTable[key] {
			t.Errorf("%s has no row in fields.All: can it give a program more than its user has, or delay, displace or outrank another tree?", key)
		}
	}
}

// collectFields adds the fields of a struct and of all structs below it to found, by Type.Field. Each gets the
// type that is left without pointers, slices and maps.
func collectFields(parent reflect.Type, found map[string]reflect.Type) {
	for field := range parent.Fields() {
		name, inner := parent.Name()+"."+field.Name, field.Type
		if inner.Size() == 0 { // it holds no value
			continue
		}
		for inner.Kind() == reflect.Pointer || inner.Kind() == reflect.Slice || inner.Kind() == reflect.Map {
			inner = inner.Elem()
		}
		isNew := found[name] == nil
		found[name] = inner
		if isNew && inner.Kind() == reflect.Struct {
			collectFields(inner, found)
		}
	}
}

func TestEveryFieldHasARow(t *testing.T) {
	types := make(map[string]reflect.Type)
	collectFields(reflect.TypeFor[tree.Spec](), types)
	for _, f := range fields.All {
		switch inner := types[f.Name]; {
		case inner == nil:
			t.Errorf("%s has two rows, or is not a field of a tree", f.Name)
		case (inner == reflect.TypeFor[string]() || f.Name == "Container.Entrypoint") == (f.Bundle == fields.NoText):
			t.Errorf("%s: NoText is for exactly those fields that hold no free text", f.Name)
		case strings.HasPrefix(f.Name, "Program.") == (f.Workers == fields.NotOfProgram):
			t.Errorf("%s: NotOfProgram is for exactly the fields of other types than Program", f.Name)
		}
		delete(types, f.Name)
	}
	for name := range types {
		t.Errorf("%s has no row in fields.All (internal/treeinfo/fields/fields.go)", name)
	}
}

// fill gives v a value that is not zero. Of a struct it fills only the first field.
func fill(v reflect.Value) {
	switch v.Kind() {
	case reflect.String:
		v.SetString("x")
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Int, reflect.Int64:
		v.SetInt(1)
	case reflect.Uint64:
		v.SetUint(1)
	case reflect.Struct:
		fill(v.Field(0))
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem())
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(v.Index(0))
	case reflect.Map:
		value := reflect.New(v.Type().Elem()).Elem()
		fill(value)
		if value.Kind() == reflect.String {
			value.SetString("shop/x") // the name of a secret, or the path of a child
		}
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(reflect.ValueOf("x"), value)
	}
}

// validateWithField returns what tree.Spec.Validate says about a worker after a field of its Program was set.
func validateWithField(t *testing.T, worker, field string) error {
	t.Helper()
	file, err := spec.Parse("shop.yaml", []byte("name: shop\nchildren: [{id: a, "+worker+"}]"))
	if err != nil {
		t.Fatal(err)
	}
	program := file.Children[0].Program
	fill(reflect.ValueOf(program).Elem().FieldByName(field))
	switch field {
	case "Ports":
		program.Ports[0].At = 8000
	case "Files":
		program.Files[0].Path = "build"
	}
	return file.Validate()
}

// TestTreeRefusesTheSameFieldsOfAFunction compares the table with the list in package tree. That list stays
// separate because its refusals are stored.
func TestTreeRefusesTheSameFieldsOfAFunction(t *testing.T) {
	for _, f := range fields.All {
		field, ofProgram := strings.CutPrefix(f.Name, "Program.")
		if !ofProgram || field == "Func" {
			continue
		}
		want := f.Workers != fields.AnyWorker
		switch field {
		case "StopSignal": // only the tree file refuses it
			want = false
		case "OnSecret": // any worker needs Secrets for it, and a function cannot have Secrets
			want = false
		}
		ofFunction, ofProcess := validateWithField(t, "func: a", field), validateWithField(t, "run: a", field)
		if refused := ofFunction != nil && fmt.Sprint(ofFunction) != fmt.Sprint(ofProcess); refused != want {
			t.Errorf("%s: its row in fields.All disagrees with processOnlySetting in tree/function.go: a function gets the error %v, a process %v",
				f.Name, ofFunction, ofProcess)
		}
	}
}
