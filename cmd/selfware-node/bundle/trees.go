package bundle

import (
	"reflect"
	"slices"
	"strings"

	"github.com/selfware/selfware/spec"
)

// keptFields are the fields of a tree whose text gets into a bundle: names of children, nodes, users, files
// and secrets, and addresses without a path. Numbers, choices from a list and the keys of maps get in too.
var keptFields = strings.Fields(`Name ID After Func Nodes Needs ApartFrom Uses Schedule TimeZone
	User Group Dir EnvFile MoreEnvFiles EnvInherit PIDFile NotifySocket WatchFiles List To File Socket
	Secrets SecretEnv OnSecret StopSignal Signal IP TCP`)

// treeFile returns a tree file with only the lengths of all other text, and allows the names in it.
func (f *filter) treeFile(name, text string) (clean []byte, ok bool) {
	s, err := spec.Parse(name, []byte(text))
	if err != nil { // it would quote the file
		return nil, false
	}
	f.field("", reflect.ValueOf(&s).Elem())
	return spec.Format(s), true
}

func (f *filter) field(name string, v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		f.field(name, v.Elem())
	case reflect.Struct:
		for i := range v.NumField() {
			f.field(v.Type().Field(i).Name, v.Field(i))
		}
	case reflect.Slice:
		if name == "Argv" || name == "Exec" {
			f.command(v.Interface().([]string))
			return
		}
		for i := range v.Len() {
			f.field(name, v.Index(i))
		}
	case reflect.Map:
		for _, key := range v.MapKeys() {
			value := reflect.New(v.Type().Elem()).Elem()
			value.Set(v.MapIndex(key))
			f.field(name, value)
			f.allow(key.String())
			v.SetMapIndex(key, value)
		}
	case reflect.String:
		if choice := v.Type() != reflect.TypeFor[string](); choice || v.Len() == 0 || slices.Contains(keptFields, name) {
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
