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

func TestMissing(t *testing.T) {
	if got := strings.Join(Missing("a\nb\nc\n", "c\nd\na"), " "); got != "b" {
		t.Errorf("got %q, want b", got)
	}
}
