package spec

import (
	"encoding/json"
)

// Schema returns the JSON Schema 2020-12 of a tree file, for editors. It uses the same tables
// as Parse. Checks that need more than one value (duplicate ids, apart_from, windows) are only
// in Parse.
func Schema() []byte {
	root := treeTable.schema()
	root["$schema"] = "https://json-schema.org/draft/2020-12/schema"
	root["title"] = "selfware tree"
	child := childTable().schema()
	child["oneOf"] = childSchemas()
	root["$defs"] = map[string]any{"child": child}
	out, err := json.MarshalIndent(root, "", "  ")
	if err != nil {
		panic(err) // maps of plain values always marshal
	}
	return append(out, '\n')
}

// workerKeys are the keys that a supervisor cannot have.
func workerKeys() []any {
	var keys []any
	for _, e := range childTable().entries {
		if e.worker {
			keys = append(keys, map[string]any{"required": []any{e.name}})
		}
	}
	return keys
}

// keysBesidePool are the keys that cannot be next to a pool. Some of them belong in its
// template.
func keysBesidePool() []any {
	var keys []any
	for _, e := range childTable().entries {
		if e.name != "id" && e.name != "pool" {
			keys = append(keys, map[string]any{"required": []any{e.name}})
		}
	}
	return keys
}

// schema describes the map. Other keys are refused.
func (t *table[T]) schema() map[string]any {
	properties := make(map[string]any, len(t.entries))
	var required []any
	for _, e := range t.entries {
		properties[e.name] = e.schema
		if e.required {
			required = append(required, e.name)
		}
	}
	s := map[string]any{"type": "object", "description": t.doc, "properties": properties, "additionalProperties": false}
	if required != nil {
		s["required"] = required
	}
	return s
}

// defaultOf converts a default value from YAML to JSON; nil if there is none.
func defaultOf(written string) any {
	n, fault := readYAML(written)
	if fault != nil || n.is == textValue && n.text == "" {
		return nil
	}
	return n.json()
}

// json returns the value as encoding/json would decode it.
func (n *node) json() any {
	switch n.is {
	case textValue:
		return n.text
	case bareValue:
		var v any
		if json.Unmarshal([]byte(n.text), &v) != nil {
			return n.text
		}
		return v
	case listValue:
		list := []any{}
		for _, item := range n.items {
			list = append(list, item.json())
		}
		return list
	case mapValue:
		m := make(map[string]any)
		for _, p := range n.pairs {
			m[p.key.text] = p.value.json()
		}
		return m
	}
	return nil
}
