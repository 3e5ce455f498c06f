package frozen

import (
	"strings"
	"testing"
)

const document = `{
	"paths": {"/v1/trees": {"put": {
		"parameters": [{"in": "query", "name": "wait", "schema": {"type": "boolean"}}, {"in": "query", "name": "size", "schema": {"type": ["string", "number"]}}],
		"requestBody": {"content": {"application/json": {"schema": {"$ref": "#/components/schemas/Tree"}}}},
		"responses": {"200": {"content": {"application/json": {"schema": {"$ref": "#/components/schemas/Tree"}}}}}
	}}},
	"components": {"schemas": {"Tree": {"type": "object", "required": ["name"], "properties": {
		"name": {"type": "string"},
		"type": {"type": "string", "enum": ["one", "all"]},
		"children": {"type": "array", "items": {"$ref": "#/components/schemas/Tree"}}
	}}}}
}`

func TestBroken(t *testing.T) {
	tests := []struct{ from, to, want string }{
		{"", "", ""},
		{`"name": {"type": "string"},`, `"name": {"type": "string"}, "more": {"type": "string"},`, ""},
		{`["one", "all"]`, `["one", "rest", "all"]`, ""},
		{`/v1/trees`, `/v2/trees`, "PUT /v1/trees is gone"},
		{`"put"`, `"post"`, "PUT /v1/trees is gone"},
		{`"wait"`, `"await"`, "parameter query wait is gone"},
		{`"name": "wait",`, `"name": "wait", "required": true,`, "parameter query wait is required now"},
		{`"boolean"`, `"string"`, "type was boolean and is string"},
		{`["string", "number"]`, `["string", "number", "object"], "required": ["x"]`, ""},
		{`["string", "number"]`, `["string"]`, "type was [string number] and is [string]"},
		{`"requestBody": {`, `"requestBody": {"required": true, `, "a body is required now"},
		{`"200"`, `"201"`, "response 200 is gone"},
		{`"type": {`, `"kind": {`, "body: type is gone"},
		{`["name"]`, `["name", "type"]`, "type is required now"},
		{`["one", "all"]`, `["one"]`, "the value all is gone"},
		{`"name": {"type": "string"}`, `"name": {"type": "string", "pattern": "a+"}`, "pattern was <nil> and is a+"},
		{`"type": "object",`, `"type": "object", "additionalProperties": false,`, "additionalProperties are refused now"},
	}
	for _, tt := range tests {
		now := strings.Replace(document, tt.from, tt.to, 1)
		broken, err := Broken([]byte(document), []byte(now))
		got := strings.Join(broken, "\n")
		if err != nil || (got == "") != (tt.want == "") || !strings.Contains(got, tt.want) {
			t.Errorf("%s -> %s: got %q, %v; want %q", tt.from, tt.to, got, err, tt.want)
		}
	}
}

func TestBrokenIgnoresTheOrderOfForms(t *testing.T) {
	const (
		tcp, http, banner = `{"required": ["tcp"]}`, `{"required": ["http"]}`, `{"required": ["banner"]}`
		text, number      = `{"type": "string"}`, `{"type": "number"}`
		never, always     = `{"type": "string", "enum": ["never"]}`, `{"type": "string", "enum": ["always"]}`
		neverOrAlways     = `{"type": "string", "enum": ["never", "always"]}`
		reference         = `{"$ref": "#/$defs/value"}`
	)
	oneOf := func(forms ...string) string { return `{"oneOf": [` + strings.Join(forms, ", ") + `]}` }
	anyOf := func(forms ...string) string { return `{"anyOf": [` + strings.Join(forms, ", ") + `]}` }
	defining := func(value, schema string) string { return `{"$defs": {"value": ` + value + `}, ` + schema[1:] }
	tests := []struct{ name, was, is, want string }{
		{"a form is added in front", oneOf(tcp, http), oneOf(banner, tcp, http), ""},
		{"a narrow and a wide form change places", anyOf(never, text), anyOf(text, never), ""},
		{"a form moves and accepts more", anyOf(never, number), anyOf(always, number, neverOrAlways), ""},
		{"the only form becomes the second", text, anyOf(number, text), ""},
		{"a form moves and gets forms of its own", oneOf(tcp), oneOf(banner, anyOf(http, tcp)), ""},

		{"a form is removed", oneOf(tcp, http), oneOf(http), "the file: form 1 of 2 is gone"},
		{"a form is replaced", oneOf(tcp, http), oneOf(http, banner), "the file (form 1): banner is required now"},
		{"a form requires more", oneOf(tcp, http), oneOf(http, `{"required": ["tcp", "port"]}`), "the file (form 1): port is required now"},
		{"a form moves and accepts less", anyOf(neverOrAlways, number), anyOf(number, never), "the file (form 1): the value always is gone"},
		{"no form accepts the old values", text, anyOf(number, never), "the file: type was string and is number"},
		{"all forms get a default", text, `{"default": "a", ` + anyOf(number, text)[1:], "the file: default was <nil> and is a"},
		{
			"a form refers to a schema that accepts less", defining(neverOrAlways, anyOf(reference)), defining(never, anyOf(number, reference)),
			"the file (form 1): the value always is gone",
		},
	}
	for _, tt := range tests {
		broken, err := Broken([]byte(tt.was), []byte(tt.is))
		got := strings.Join(broken, "\n")
		if err != nil || (got == "") != (tt.want == "") || !strings.Contains(got, tt.want) {
			t.Errorf("%s: got %q, %v; want %q", tt.name, got, err, tt.want)
		}
	}
}

func TestMissing(t *testing.T) {
	if got := strings.Join(Missing("a\nb\nc\n", "c\nd\na"), " "); got != "b" {
		t.Errorf("got %q, want b", got)
	}
}
