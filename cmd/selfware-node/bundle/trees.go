package bundle

import (
	"reflect"
	"strings"

	"github.com/selfware/selfware/internal/fields"
	"github.com/selfware/selfware/spec"
)

// treeFile returns a tree file with the text that package fields allows, and only the lengths of all other
// text. It allows the names in the file for the rest of the bundle.
func (f *filter) treeFile(name, text string) (clean []byte, ok bool) {
	s, err := spec.Parse(name, []byte(text))
	if err != nil { // it would quote the file
		return nil, false
	}
	f.field(fields.Hidden, reflect.ValueOf(&s).Elem())
	return spec.Format(s), true
}

func (f *filter) field(visibility fields.Visibility, v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		f.field(visibility, v.Elem())
	case reflect.Struct:
		for i := range v.NumField() {
			f.field(fields.InBundle(v.Type().Name()+"."+v.Type().Field(i).Name), v.Field(i))
		}
	case reflect.Slice:
		if visibility == fields.CommandLine {
			f.command(v.Interface().([]string))
			return
		}
		for i := range v.Len() {
			f.field(visibility, v.Index(i))
		}
	case reflect.Map:
		for _, key := range v.MapKeys() {
			value := reflect.New(v.Type().Elem()).Elem()
			value.Set(v.MapIndex(key))
			f.field(visibility, value)
			f.allow(key.String())
			v.SetMapIndex(key, value)
		}
	case reflect.String:
		if choice := v.Type() != reflect.TypeFor[string](); choice || v.Len() == 0 || visibility == fields.Shown {
			f.allow(v.String())
		} else {
			v.SetString(f.withhold(v.String()))
		}
	}
}

// command keeps the program and the names of long flags. A variable in the place of the program is a common mistake.
func (f *filter) command(argv []string) {
	for i, word := range argv {
		flag, value, joined := strings.Cut(word, "=")
		switch {
		case i == 0 && !strings.ContainsAny(word, gaps+":@"):
			f.allow(word)
		case !strings.HasPrefix(flag, "--") || strings.Trim(flag, "abcdefghijklmnopqrstuvwxyz-.") != "":
			argv[i] = f.withhold(word)
		case joined:
			argv[i] = flag + "=" + f.withhold(value)
		}
	}
}
