package emptyname

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
)

// CheckName returns an error if a name is empty or has only white space. what begins the error, such as "NODE".
func CheckName(what, name string) error {
	if strings.TrimSpace(name) == "" {
		return fmt.Errorf("%s is empty", what)
	}
	return nil
}

// partSeparators stand before a child, a port and a backup, as in shop/web, shop/web:http and shop/data@17.
var partSeparators = strings.NewReplacer(":", "/", "@", "/")

// CheckPath is CheckName for a name with several parts, such as the path of a child. It also refuses an empty part.
func CheckPath(what, path string) error {
	if err := CheckName(what, path); err != nil {
		return err
	}
	for part := range strings.SplitSeq(partSeparators.Replace(path), "/") {
		if strings.TrimSpace(part) == "" {
			return fmt.Errorf("%s has an empty part: %.100q", what, path)
		}
	}
	return nil
}

// checksByKey has the query parameters and the fields of JSON bodies whose values are names.
var checksByKey = map[string]func(what, name string) error{
	"path": CheckPath, "target": CheckPath, "tree": CheckPath, "volume": CheckPath, "into": CheckPath,
	"delete": CheckPath, "lose": CheckPath, "values": CheckPath,
	"node": CheckName, "to": CheckName, "from": CheckName, "port": CheckName, "name": CheckName, "user": CheckName, "as": CheckName,
	"add": CheckName, "remove": CheckName, "instances": CheckName,
}

// CheckURL returns an error if the URL of a request has an empty name. path is not escaped.
func CheckURL(path string, query url.Values) error {
	var err error
	if name, isGrant := strings.CutPrefix(path, "/v1/access/"); isGrant { // its name may begin or end with @
		err = CheckName("", name)
	} else if route, isOfAPI := strings.CutPrefix(path, "/v1/"); isOfAPI {
		err = CheckPath("", route)
	}
	if err != nil {
		return fmt.Errorf("a name in the URL %.100q is empty", path)
	}
	for _, key := range slices.Sorted(maps.Keys(query)) {
		if err := checkNames("the parameter "+key, key, query[key]); err != nil {
			return err
		}
	}
	return nil
}

// CheckBody returns an error if the JSON body of a request has an empty name. It finds no other mistakes.
func CheckBody(body []byte) error {
	var fields map[string]json.RawMessage
	_ = json.Unmarshal(body, &fields) // the route refuses what is not an object
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		what := "a name in the field " + key
		if fields[key][0] == '"' {
			what = "the field " + key
		}
		if err := checkNames(what, strings.ToLower(key), decodeNames(fields[key])); err != nil { // the API ignores the case of fields
			return err
		}
	}
	return nil
}

// decodeNames returns a string, the strings of a list, or the keys of an object.
func decodeNames(value json.RawMessage) (names []string) {
	switch value[0] {
	case '"':
		names = make([]string, 1)
		_ = json.Unmarshal(value, &names[0]) // the value is valid JSON
	case '[':
		_ = json.Unmarshal(value, &names) // another item counts as an empty name
	case '{':
		var object map[string]json.RawMessage
		_ = json.Unmarshal(value, &object)
		names = slices.Sorted(maps.Keys(object))
	}
	return names
}

func checkNames(what, key string, names []string) error {
	check := checksByKey[key]
	if check == nil {
		return nil
	}
	for _, name := range names {
		if err := check(what, name); err != nil {
			return err
		}
	}
	return nil
}
