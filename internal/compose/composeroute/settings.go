package composeroute

import (
	"cmp"
	"errors"
	"io/fs"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/internal/base/lazyregexp"
	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/syntax/composeenv"
	"github.com/selfware/selfware/spec"
)

// settings has labels, variables, flags or the content of a file. Dots separate the parts of a key.
type settings map[string]string

func sortedKeys[V settings | string | bool](m map[string]V) []string {
	return slices.Sorted(maps.Keys(m))
}

// groupByName returns the settings below a prefix: by the name that follows the prefix, and then by the rest of the key.
func (s settings) groupByName(prefix string) map[string]settings {
	groups := make(map[string]settings)
	for key, value := range s {
		if rest, found := strings.CutPrefix(key, prefix); found {
			name, option, _ := strings.Cut(rest, ".")
			if groups[name] == nil {
				groups[name] = make(settings)
			}
			groups[name][option] = value
		}
	}
	return groups
}

// hasSection reports whether a key is true, or has settings below it.
func (s settings) hasSection(key string) bool {
	if value, isSet := s[key]; isSet {
		return !isFalse(value)
	}
	return len(s.groupByName(key+".")) > 0
}

// findUnlisted returns the first key that matches none of the patterns, or "".
func (s settings) findUnlisted(patterns string) string {
	for _, key := range sortedKeys(s) {
		if !isListed(patterns, key) {
			return cmp.Or(key, `""`)
		}
	}
	return ""
}

// addValue sets a key. A key that is set twice gets both values, as a list.
func (s settings) addValue(key, value string) {
	const maxList = 4096
	key, value = strings.ToLower(key), strings.TrimSpace(value)
	switch earlier, isSet := s[key]; {
	case !isSet:
		s[key] = value
	case len(earlier) > maxList:
		s[key] = "(too many values)"
	case earlier != value:
		s[key] = earlier + "," + value
	}
}

// addDocument adds the values of a YAML document, in the form that they would have as labels.
func (s settings) addDocument(key string, v *spec.Value) {
	if len(v.Items) == 0 && key != "" {
		s.addValue(key, v.Text)
	}
	for _, item := range v.Items {
		s.addDocument(strings.Trim(key+"."+item.Key, "."), item)
	}
}

// isListed reports whether a text matches one of the patterns of path.Match, which spaces separate.
func isListed(patterns, text string) bool {
	for pattern := range strings.FieldsSeq(patterns) {
		if matches, _ := path.Match(pattern, text); matches {
			return true
		}
	}
	return false
}

func splitList(text string) []string { return strings.Fields(strings.ReplaceAll(text, ",", " ")) }

func isTrue(text string) bool {
	value, _ := strconv.ParseBool(text)
	return value
}

func isFalse(text string) bool {
	value, err := strconv.ParseBool(text)
	return err == nil && !value
}

// service is a service with the settings that a proxy sees.
type service struct {
	*compose.Service
	network Attachment
	labels  settings // of label_file, labels and deploy.labels, with their keys in lower case
	env     settings // of env_file and environment
	// envDoubt says why env may be incomplete.
	envDoubt   string
	dockerfile string
	exposed    []string // the ports of its container; nil until a route needs them
}

// textOrVariable returns the text of v. If a variable in it has no value here, it may have one where the project runs.
// The result is then ${NAME}, which no setting that matters accepts.
func textOrVariable(v *compose.Value) string {
	if v.UnsetVariable != "" {
		return "${" + v.UnsetVariable + "}"
	}
	return v.Text
}

func keepVariable(name string) (string, bool) { return "${" + name + "}", true }

// listValues returns the items of a list, or a single text.
func listValues(v *compose.Value) []*compose.Value {
	if v.IsList || v.IsNull {
		return v.Items
	}
	return []*compose.Value{v}
}

func (f *finder) readService(from *compose.Service, network Attachment) *service {
	s := &service{Service: from, network: network, labels: make(settings), env: make(settings)}
	if s.Err != nil {
		f.addDoubt("the service %s was not read completely", s.Name)
	}
	own := f.readLabelFiles(s)
	for _, v := range s.Settings.Get("labels").Items {
		own[v.Key] = textOrVariable(v)
	}
	for _, key := range sortedKeys(own) {
		s.labels.addValue(key, own[key])
	}
	for _, v := range s.Settings.Get("deploy").Get("labels").Items {
		s.labels.addValue(v.Key, textOrVariable(v))
	}
	f.readEnvironment(s)
	f.readBuild(s)
	return s
}

// settingInImage matches the labels and variables of proxies, which a container inherits from its image.
var settingInImage = lazyregexp.New(`(?i)\btraefik\.(http|tcp|enable)|[\s"']caddy(_\d+)?(\.\S+)?["']?=|nginx-proxy\.nginx-proxy\.|\b(NETWORK_ACCESS|VIRTUAL_(HOST|PATH|PORT|DEST))`)

func (f *finder) readBuild(s *service) {
	build := s.Settings.Get("build")
	s.dockerfile = build.Get("dockerfile_inline").Text
	if s.dockerfile == "" && s.BuildContext != "" {
		name := cmp.Or(build.Get("dockerfile").Text, "Dockerfile")
		if !filepath.IsAbs(name) {
			name = filepath.Join(s.BuildContext, name)
		}
		text, err := f.readFileOnce(name)
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // without a Dockerfile, the image is like any other image
			f.addDoubt("import cannot read the Dockerfile of %s: %v", s.Name, err)
		}
		s.dockerfile = text
	}
	isForProxy := func(label *compose.Value) bool { return settingInImage().MatchString(" " + label.Key + "=") }
	if settingInImage().MatchString(s.dockerfile) || slices.ContainsFunc(build.Get("labels").Items, isForProxy) {
		f.addDoubt("the build of %s puts settings for the proxy into its image; move them to labels or environment, and import again", s.Name)
	}
}

func (f *finder) readLabelFiles(s *service) settings {
	labels := make(settings)
	for _, v := range listValues(s.Settings.Get("label_file")) {
		text, errRead := f.ReadFile(v.PathOf(v.Text))
		entries, errParse := composeenv.Parse(text, keepVariable, keepVariable)
		if errRead != nil || errParse != nil {
			f.addDoubt("import cannot read the label_file %.100s of %s", v.Text, s.Name)
		}
		for _, e := range entries {
			labels[e.Name] = e.Value
			if strings.Contains(e.Value, "${") { // the name may be a part of a hash
				labels[e.Name] = "${a variable in label_file}"
			}
		}
	}
	return labels
}

func (f *finder) readEnvironment(s *service) {
	for _, file := range s.EnvFiles {
		if file.Err != nil {
			s.envDoubt = "import cannot read the env_file " + file.Path + " of " + s.Name
		}
		for _, e := range file.Entries {
			s.env[e.Name] = e.Value
			if e.IsBare {
				s.env[e.Name] = "${" + e.Name + "}"
			}
		}
	}
	for _, v := range s.Environment {
		s.env[v.Name] = v.Value
		if v.IsInherited {
			s.env[v.Name], _ = composeenv.FirstOf(f.LookUpEnv, keepVariable)(v.Name)
		}
	}
	for _, v := range s.Settings.Get("environment").Items {
		if v.UnsetVariable != "" {
			s.env[v.Key] = textOrVariable(v)
		}
	}
}
