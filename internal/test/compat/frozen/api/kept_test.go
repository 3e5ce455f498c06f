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
	constants := slices.Concat(
		constantsOf042555e, constantsOf75e9a60, constantsOf51ca6fd5, constantsOfb9f76db3, constantsOfc3cb8ca4,
		constantsOf795119f0, constantsOf72a8b104,
	)
	for _, c := range constants {
		if c.is != c.was {
			t.Errorf("%s was %T %v, and is %T %v now: give it back what it was", c.name, c.was, c.was, c.is, c.is)
		}
	}
}

// keptTag is the JSON tag that a field of a struct had.
type keptTag struct {
	pointer    any // a nil pointer to the struct
	field, was string
}

// TestJSONTagsStay: each field has its name in JSON, and is still written whenever it was before.
func TestJSONTagsStay(t *testing.T) {
	tags := slices.Concat(
		jsonTagsOf75e9a60, jsonTagsOf51ca6fd5, jsonTagsOfb9f76db3, jsonTagsOfc3cb8ca4, jsonTagsOf795119f0,
		jsonTagsOf72a8b104,
	)
	for _, kept := range tags {
		typ := reflect.TypeOf(kept.pointer).Elem()
		field, _ := typ.FieldByName(kept.field)
		if is := field.Tag.Get("json"); is != kept.was && !strings.HasPrefix(kept.was, is+",omit") {
			t.Errorf("%s.%s had the JSON tag %q, and has %q now: restore the tag", typ, kept.field, kept.was, is)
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
