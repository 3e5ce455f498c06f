package node

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/base/textutil/textfile"
)

// settingsFile is the text of node.json. People edit it, so its errors have a line, a column and a cause.
type settingsFile struct {
	path string
	text []byte
}

// settingError is a value that a key of node.json cannot have.
type settingError struct {
	key string
	error
}

func newSettingsFile(path string, data []byte) (settingsFile, error) {
	text, err := textfile.Decode(data)
	if err != nil {
		return settingsFile{}, fmt.Errorf("%s: %w", path, err)
	}
	return settingsFile{path, []byte(text)}, nil
}

// errorAt returns an error for the byte at an offset.
func (f settingsFile) errorAt(offset int, err error) error {
	before := f.text[:offset]
	column := utf8.RuneCount(before[bytes.LastIndexByte(before, '\n')+1:]) + 1
	return fmt.Errorf("%s:%d:%d: %w", f.path, bytes.Count(before, []byte("\n"))+1, column, err)
}

// readFormat checks the syntax of the file, and returns the value of the key format.
func (f settingsFile) readFormat() (int, error) {
	var probe struct{ Format *int }
	err := json.Unmarshal(f.text, &probe)
	switch {
	case err != nil:
		return 0, f.explain(err)
	case probe.Format == nil:
		return 0, f.errorAt(0, fmt.Errorf(`the key "format" is missing; add "format": %d`, Format))
	}
	return *probe.Format, nil
}

// decode returns the settings of a file whose syntax is valid.
func (f settingsFile) decode() (s Settings, err error) {
	err = json.Unmarshal(f.text, &s)
	if err != nil {
		return s, f.explain(err)
	}
	keys := f.listKeys()
	for _, key := range keys {
		if !isSettingsKey(key.name) {
			return s, f.errorAt(key.offset, fmt.Errorf("unknown key %.60q; the keys are %s", key.name, textutil.AndList(settingsKeys())))
		}
	}
	var invalid settingError
	if !errors.As(s.validate(), &invalid) {
		return s, nil
	}
	offset := 0 // for a key that is missing
	for _, key := range keys {
		if strings.EqualFold(key.name, invalid.key) {
			offset = key.offset
		}
	}
	return s, f.errorAt(offset, invalid)
}

type settingsKey struct {
	name   string
	offset int
}

// listKeys returns the keys of the outermost object, in the order of the file.
func (f settingsFile) listKeys() (keys []settingsKey) {
	dec := json.NewDecoder(bytes.NewReader(f.text))
	_, err := dec.Token() // the opening brace
	for err == nil && dec.More() {
		offset := int(dec.InputOffset())
		token, _ := dec.Token()
		name, _ := token.(string)
		keys = append(keys, settingsKey{name, offset + bytes.IndexByte(f.text[offset:], '"')})
		err = dec.Decode(new(json.RawMessage))
	}
	return keys
}

func settingsKeys() (names []string) {
	for _, field := range reflect.VisibleFields(reflect.TypeFor[Settings]()) {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		names = append(names, name)
	}
	return names
}

// isSettingsKey ignores case, as package json does.
func isSettingsKey(name string) bool {
	return slices.ContainsFunc(settingsKeys(), func(key string) bool { return strings.EqualFold(key, name) })
}

// explain rewrites an error of json.Unmarshal.
func (f settingsFile) explain(err error) error {
	var syntax *json.SyntaxError
	var mismatch *json.UnmarshalTypeError
	switch {
	case errors.As(err, &syntax):
		offset, cause := f.explainJSONSyntaxError(syntax)
		return f.errorAt(offset, errors.New(cause))
	case errors.As(err, &mismatch):
		key, _, _ := strings.Cut(mismatch.Field, ".") // the path goes on into maps and lists
		what := cmp.Or(strings.ToLower(key), "the file")
		if (what == "labels" || what == "seeds") && mismatch.Type.Kind() == reflect.String {
			what = "each value in " + what
		}
		return f.errorAt(max(0, int(mismatch.Offset)-1), fmt.Errorf("%s must be %s", what, describeJSONType(mismatch.Type)))
	}
	return f.errorAt(0, err)
}

func describeJSONType(t reflect.Type) string {
	switch t.Kind() {
	case reflect.String:
		return "a text in double quotes"
	case reflect.Bool:
		return "true or false, without quotes"
	case reflect.Slice:
		return `a list, such as ["a", "b"]`
	case reflect.Map, reflect.Struct:
		return `an object, such as {"key": "value"}`
	}
	return "a whole number of at most 18 digits, without quotes or a unit"
}

// explainJSONSyntaxError returns the offset and a description of the mistake behind a syntax error.
func (f settingsFile) explainJSONSyntaxError(err *json.SyntaxError) (offset int, cause string) {
	const space = " \t\r\n"
	msg := err.Error()
	if strings.Contains(msg, "unexpected end") {
		offset = len(bytes.TrimRight(f.text, space))
		if offset == 0 {
			return 0, "the file is empty"
		}
		return offset, "the file ends too early; a closing bracket or quote is missing"
	}
	offset = max(0, int(err.Offset)-1)
	_, size := utf8.DecodeLastRune(f.text[:offset+1]) // the offset is at a character's last byte
	offset -= size - 1
	char, _ := utf8.DecodeRune(f.text[offset:])
	before := bytes.TrimRight(f.text[:offset], space)
	switch {
	case strings.Contains(msg, "in string") && !strings.Contains(msg, "escape"):
		return offset, "this text has no closing quote, or contains a tab or another control character"
	case strings.Contains(msg, "escape"):
		return offset, `this escape is not valid; write \\ for a backslash`
	case char == '/' || char == '#':
		return offset, "comments are not allowed in JSON, and a text needs double quotes"
	case (char == '}' || char == ']') && bytes.HasSuffix(before, []byte(",")):
		return len(before) - 1, fmt.Sprintf("a comma is not allowed before %c; remove it", char)
	case strings.Contains(msg, "after top-level value"):
		return offset, "there is more text after the closing bracket"
	case strings.HasSuffix(msg, "after object key"):
		return offset, "a colon is missing after the key"
	case char == '"' && strings.Contains(msg, " after "):
		return len(before), "a comma is missing here"
	}
	return offset, fmt.Sprintf("%q is not expected here; keys and texts need straight double quotes, and numbers have no unit", char)
}
