package api

import (
	"reflect"
	"slices"
	"strings"
	"testing"
)

// keptConst is a constant with the type and the value that it had.
type keptConst struct {
	name    string
	is, was any
}

// TestConstantsStay: files, logs and programs of users hold these values.
func TestConstantsStay(t *testing.T) {
	for _, c := range slices.Concat(constants, constantsOf75e9a60, constantsOf51ca6fd5, constantsOfb9f76db3) {
		if c.is != c.was {
			t.Errorf("%s was %T %v, and is %T %v now: give it back what it was", c.name, c.was, c.was, c.is, c.is)
		}
	}
}

// keptTags has the JSON tags that the fields of a struct had, by the name of the field.
type keptTags struct {
	pointer any // a nil pointer to the struct
	tags    map[string]string
}

// TestJSONTagsStay: each field has its name in JSON, and is still written whenever it was before.
func TestJSONTagsStay(t *testing.T) {
	for _, kept := range slices.Concat(jsonTagsOf75e9a60, jsonTagsOf51ca6fd5, jsonTagsOfb9f76db3) {
		typ := reflect.TypeOf(kept.pointer).Elem()
		for name, was := range kept.tags {
			field, _ := typ.FieldByName(name)
			if is := field.Tag.Get("json"); is != was && !strings.HasPrefix(was, is+",omit") {
				t.Errorf("%s.%s had the JSON tag %q, and has %q now: restore the tag", typ, name, was, is)
			}
		}
	}
}

// isComparable compiles only for a type that can be compared with ==, and so be the key of a map.
// Version 0.2 is the baseline: api.Done, client.Config and gossip.Member were comparable only in 0.1.
func isComparable[T comparable]() {}

// What a type of text or numbers is made of.
func isString[T ~string]() {}
func isInt[T ~int]()       {}
func isUint8[T ~uint8]()   {}
func isUint64[T ~uint64]() {}
func isInt64[T ~int64]()   {}
func isUint32[T ~uint32]() {}
