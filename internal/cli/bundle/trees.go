package bundle

import (
	"reflect"
	"strings"

	"github.com/selfware/selfware/internal/treeinfo/fields"
	"github.com/selfware/selfware/spec"
)

// redactTreeFile returns a tree file in which all text that package fields does not allow is replaced by
// its length. It also allows the names in the file for the rest of the bundle.
func (f *filter) redactTreeFile(name, text string) (clean []byte, ok bool) {
	s, err := spec.ParseStored(name, []byte(text))
	if err != nil { // the error would quote the file, so it is dropped
		return nil, false
	}
	f.redactField(fields.Hidden, reflect.ValueOf(&s).Elem())
	return spec.Format(s), true
}

func (f *filter) redactField(visibility fields.Visibility, v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		f.redactField(visibility, v.Elem())
	case reflect.Struct:
		if visibility == fields.CommandLine { // an entry point, which is a tree.Only
			f.redactField(visibility, v.FieldByName("List"))
			return
		}
		for i := range v.NumField() {
			f.redactField(fields.InBundle(v.Type().Name()+"."+v.Type().Field(i).Name), v.Field(i))
		}
	case reflect.Slice:
		if visibility == fields.CommandLine {
			f.redactCommand(v.Interface().([]string))
			return
		}
		for i := range v.Len() {
			f.redactField(visibility, v.Index(i))
		}
	case reflect.Map:
		for _, key := range v.MapKeys() {
			value := reflect.New(v.Type().Elem()).Elem()
			value.Set(v.MapIndex(key))
			f.redactField(visibility, value)
			f.allowNames(key.String())
			v.SetMapIndex(key, value)
		}
	case reflect.String:
		if choice := v.Type() != reflect.TypeFor[string](); choice || v.Len() == 0 || visibility == fields.Shown {
			f.allowNames(v.String())
		} else {
			v.SetString(f.redactValue(v.String()))
		}
	}
}

// redactCommand redacts argv in place, except for the program and the names of long flags. A first word
// that does not look like a program is redacted too, since putting a variable there is a common mistake.
func (f *filter) redactCommand(argv []string) {
	for i, word := range argv {
		flag, value, joined := strings.Cut(word, "=")
		switch {
		case i == 0 && !strings.ContainsAny(word, tokenSeparators+":@"):
			f.allowNames(word)
		case !strings.HasPrefix(flag, "--") || strings.Trim(flag, "abcdefghijklmnopqrstuvwxyz-.") != "":
			argv[i] = f.redactValue(word)
		case joined:
			argv[i] = flag + "=" + f.redactValue(value)
		}
	}
}
