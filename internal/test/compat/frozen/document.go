package frozen

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
)

// object is a JSON object.
type object = map[string]any

// Broken compares two OpenAPI documents, or two JSON Schemas, and says what users of the
// older one would miss: what is gone, what has another type or default, and what must be
// said now and needed not be before.
func Broken(was, is []byte) ([]string, error) {
	c := comparison{seen: make(map[string]bool)}
	if err := json.Unmarshal(was, &c.was); err != nil {
		return nil, fmt.Errorf("cannot read the older document: %w", err)
	}
	if err := json.Unmarshal(is, &c.is); err != nil {
		return nil, fmt.Errorf("cannot read the newer document: %w", err)
	}
	if paths, ok := c.was["paths"].(object); ok {
		c.paths(paths, sub(c.is, "paths"))
	} else {
		c.schema("the file", c.was, c.is, true)
	}
	return c.broken, nil
}

type comparison struct {
	was, is object
	seen    map[string]bool // pairs of schemas that were compared
	broken  []string
}

func (c *comparison) say(format string, args ...any) {
	c.broken = append(c.broken, fmt.Sprintf(format, args...))
}

func (c *comparison) paths(was, is object) {
	for _, path := range sorted(was) {
		for _, method := range sorted(sub(was, path)) {
			at := strings.ToUpper(method) + " " + path
			if old, now := sub(was, path, method), sub(is, path, method); now == nil {
				c.say("%s is gone", at)
			} else {
				c.operation(at, old, now)
			}
		}
	}
}

func (c *comparison) operation(at string, was, is object) {
	old, now := parameters(was), parameters(is)
	for _, name := range sorted(old) {
		if now[name] == nil {
			c.say("%s: parameter %s is gone", at, name)
			continue
		}
		c.schema(at+" parameter "+name, sub(old, name, "schema"), sub(now, name, "schema"), true)
	}
	for _, name := range sorted(now) {
		if sub(now, name)["required"] == true && sub(old, name)["required"] != true {
			c.say("%s: parameter %s is required now", at, name)
		}
	}
	body, newBody := sub(was, "requestBody"), sub(is, "requestBody")
	if newBody["required"] == true && body["required"] != true {
		c.say("%s: a body is required now", at)
	}
	c.content(at+" body", body, newBody, true)
	for _, status := range sorted(sub(was, "responses")) {
		if sub(is, "responses", status) == nil {
			c.say("%s: response %s is gone", at, status)
			continue
		}
		c.content(at+" response "+status, sub(was, "responses", status), sub(is, "responses", status), false)
	}
}

func (c *comparison) content(at string, was, is object, request bool) {
	for _, kind := range sorted(sub(was, "content")) {
		if sub(is, "content", kind) == nil {
			c.say("%s: %s is gone", at, kind)
			continue
		}
		c.schema(at, sub(was, "content", kind, "schema"), sub(is, "content", kind, "schema"), request)
	}
}

// same are keywords whose value stays.
var same = []string{"type", "format", "default", "const", "pattern"}

// takes tells whether a list of types has all of another list.
func takes(now, old any) bool {
	all := list(now)
	return list(old) != nil && !slices.ContainsFunc(list(old), func(t any) bool { return !slices.Contains(all, t) })
}

// schema compares what may be sent (request) or what is answered.
func (c *comparison) schema(at string, was, is object, request bool) {
	was, from := resolved(c.was, was)
	is, to := resolved(c.is, is)
	pair := fmt.Sprint(from, " ", to, " ", request)
	if from != "" && c.seen[pair] {
		return
	}
	c.seen[pair] = true
	if forms := list(is["anyOf"]); request && was["anyOf"] == nil && len(forms) > 0 {
		c.schema(at, was, c.findFormOfOldSchema(was, is), request)
		return
	}
	if request && takes(is["type"], was["type"]) && !slices.Contains(list(was["type"]), any("object")) {
		is = maps.Clone(is) // what it says of objects, if it takes them now, is new
		delete(is, "required")
		delete(is, "additionalProperties")
	}
	for _, word := range same {
		if word == "pattern" && request && strings.HasPrefix(fmt.Sprint(is[word]), fmt.Sprint(was[word])+"|") {
			continue // a further alternative matches all that the older pattern did
		}
		if old, now := was[word], is[word]; fmt.Sprint(old) != fmt.Sprint(now) && (old != nil || request) && !(word == "type" && request && takes(now, old)) {
			c.say("%s: %s was %v and is %v", at, word, old, now)
		}
	}
	for _, value := range list(was["enum"]) {
		if now := list(is["enum"]); now != nil && !slices.Contains(now, value) {
			c.say("%s: the value %v is gone", at, value)
		}
	}
	if request && was["enum"] == nil && is["enum"] != nil {
		c.say("%s: only some values are taken now", at)
	}
	for _, name := range sorted(sub(was, "properties")) {
		if sub(is, "properties", name) == nil {
			c.say("%s: %s is gone", at, name)
			continue
		}
		c.schema(at+"."+name, sub(was, "properties", name), sub(is, "properties", name), request)
	}
	for _, name := range list(is["required"]) {
		if request && !slices.Contains(list(was["required"]), name) {
			c.say("%s: %v is required now", at, name)
		}
	}
	c.parts(at, was, is, request)
}

// parts compares the schemas that a schema has in it.
func (c *comparison) parts(at string, was, is object, request bool) {
	for _, word := range []string{"items", "additionalProperties"} {
		switch old := was[word].(type) {
		case object:
			if now, ok := is[word].(object); ok {
				c.schema(at+"[]", old, now, request)
			} else if is[word] == false {
				c.say("%s: %s are gone", at, word)
			}
		case nil:
			if request && is[word] == false {
				c.say("%s: %s are refused now", at, word)
			}
		}
	}
	for _, word := range []string{"oneOf", "anyOf", "allOf"} {
		old := objects(was[word])
		for i, now := range c.pairForms(old, objects(is[word]), request) {
			if now == nil {
				c.say("%s: form %d of %d is gone", at, i+1, len(old))
				continue
			}
			c.schema(fmt.Sprintf("%s (form %d)", at, i+1), old[i], now, request)
		}
	}
}

// pairForms returns the new form that replaces each old form, or nil if none is left for it. The order of forms has no
// meaning, so a new form may be added at any position.
func (c *comparison) pairForms(old, now []object, request bool) []object {
	bestMatchFirst := []func(was, is object) bool{
		func(was, is object) bool { return reflect.DeepEqual(was, is) },
		func(was, is object) bool { return c.isCompatible(was, is, request) },
		func(_, _ object) bool { return true }, // the form is broken, and comparing the pair says how
	}
	paired, unused := make([]object, len(old)), slices.Clone(now)
	for _, matches := range bestMatchFirst {
		for i, was := range old {
			if paired[i] != nil {
				continue
			}
			found := slices.IndexFunc(unused, func(is object) bool { return matches(was, is) })
			if found >= 0 {
				paired[i] = unused[found]
				unused = slices.Delete(unused, found, found+1)
			}
		}
	}
	return paired
}

// findFormOfOldSchema is for a schema of a request that had a single form and has several now. It returns the form that
// replaces the old schema, together with the keywords that apply to all forms.
func (c *comparison) findFormOfOldSchema(was, is object) object {
	shared := maps.Clone(is)
	delete(shared, "anyOf")
	var forms []object
	for _, form := range objects(is["anyOf"]) {
		form = maps.Clone(form)
		maps.Copy(form, shared)
		forms = append(forms, form)
	}
	return c.pairForms([]object{was}, forms, true)[0]
}

// isCompatible reports whether comparing two schemas finds nothing broken. It leaves c unchanged.
func (c *comparison) isCompatible(was, is object, request bool) bool {
	trial := comparison{was: c.was, is: c.is, seen: maps.Clone(c.seen)}
	trial.schema("", was, is, request)
	return len(trial.broken) == 0
}

// resolved follows a reference, and names it.
func resolved(doc, schema object) (object, string) {
	ref, ok := schema["$ref"].(string)
	if !ok {
		return schema, ""
	}
	return sub(doc, strings.Split(strings.TrimPrefix(ref, "#/"), "/")...), ref
}

// parameters gives the parameters of an operation, by place and name.
func parameters(operation object) object {
	all := make(object)
	for _, p := range list(operation["parameters"]) {
		p := p.(object)
		all[fmt.Sprint(p["in"], " ", p["name"])] = p
	}
	return all
}

// sub goes down from object to object; nil if there is none.
func sub(o object, keys ...string) object {
	for _, key := range keys {
		o, _ = o[key].(object)
	}
	return o
}

func list(v any) []any {
	l, _ := v.([]any)
	return l
}

// objects returns the items of a list of objects.
func objects(v any) (all []object) {
	for _, item := range list(v) {
		all = append(all, item.(object))
	}
	return all
}

func sorted(o object) []string { return slices.Sorted(maps.Keys(o)) }
