package compose

import (
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/syntax/composeenv"
)

// This file finds out which variables a project has a value for, and which it lacks. An empty variable counts as missing,
// because that is what a CI system makes of a secret that it does not have.

// EnvFilePrefix distinguishes an entry of an env_file from a variable of the project with the same name.
const EnvFilePrefix = "env_file."

// EnvFileRecordPrefix begins the result of EnvFile.Record.
const EnvFileRecordPrefix = "env_file/"

// EnvFileFlagRecord is in ListSetVariables if the project was loaded with Flags.EnvFiles.
const EnvFileFlagRecord = EnvFileRecordPrefix + "--env-file"

// OtherName returns the project's own name if it was loaded under another, as for a second tree. Otherwise it returns "".
func (p *Project) OtherName() string {
	if names := p.NamesInDocker; len(names) > 1 {
		return names[len(names)-1]
	}
	return ""
}

// Record returns the word that stands for the file in ListSetVariables.
func (f EnvFile) Record() string { return EnvFileRecordPrefix + url.PathEscape(f.Name) }

// HasValues reports whether the file gives a value to any variable.
func (f EnvFile) HasValues() bool {
	return slices.ContainsFunc(f.Entries, func(e composeenv.Entry) bool { return e.Value != "" })
}

// NamesVariable reports whether a service still mentions a variable that has no value: in an env file, in its environment, or in a
// text that a shell in the container expands.
func (s *Service) NamesVariable(name string) bool {
	hasEntry := func(f EnvFile) bool {
		return slices.ContainsFunc(f.Entries, func(e composeenv.Entry) bool { return e.Name == name })
	}
	reference := regexp.MustCompile(`\$\{?` + regexp.QuoteMeta(name) + `\b`)
	for v := range s.Settings.All() {
		if reference.MatchString(v.Text) {
			return true
		}
	}
	return slices.ContainsFunc(s.EnvFiles, hasEntry) || slices.Contains(s.ListEmptyVariables(), name)
}

// noteUse records that the project has used a variable, and reports whether it has a value.
func (l *loader) noteUse(name, value string) (hasValue bool) {
	if value != "" && name != projectNameVariable {
		l.project.setVariables[name] = true
	}
	return value != ""
}

// noteGeneralUse is noteUse for a variable that no single key refers to, such as one inside an env file.
func (l *loader) noteGeneralUse(name, value string) {
	if !l.noteUse(name, value) {
		l.project.emptyVariables[name] = true
	}
}

// parseAndNoteUses is composeenv.Parse, and calls noteGeneralUse for the variables that the values refer to.
func (l *loader) parseAndNoteUses(text string, overrides, earlier composeenv.LookUp) ([]composeenv.Entry, error) {
	isUsed, own := make(map[string]bool), make(map[string]string)
	entries, err := composeenv.Parse(text, func(name string) (string, bool) {
		isUsed[name] = true
		return overrides(name)
	}, earlier)
	for _, e := range entries {
		own[e.Name] = e.Value
	}
	for _, name := range slices.Sorted(maps.Keys(isUsed)) {
		value, _ := composeenv.FirstOf(overrides, composeenv.FromMap(own), earlier)(name)
		l.noteGeneralUse(name, value)
	}
	return entries, err
}

// noteInheritedVariables notes the variables that a service names without a value, in its environment or its build arguments.
func (s *scope) noteInheritedVariables(service *Service) {
	lookUp := composeenv.FirstOf(s.LookUpEnv, s.inDotenv)
	for _, v := range slices.Concat(service.Settings.Get("environment").Items, service.Settings.Get("build").Get("args").Items) {
		name := v.Key
		if name == "" && !strings.Contains(v.Text, "=") { // an item of a list
			name = v.Text
		} else if !v.IsNull {
			continue
		}
		if value, _ := lookUp(name); !s.noteUse(name, value) {
			service.emptyInherited = append(service.emptyInherited, name)
		}
	}
}

// ListSetVariables returns the names of the variables for which the project has used a value, sorted. The entries of the
// services' env files have EnvFilePrefix, and each of those files adds its Record.
func (p *Project) ListSetVariables() []string {
	names := maps.Clone(p.setVariables)
	for _, s := range p.Services {
		for _, f := range s.EnvFiles {
			for _, e := range f.Entries {
				if s.IsEnabled && e.Value != "" {
					names[EnvFilePrefix+e.Name], names[f.Record()] = true, true
				}
			}
		}
	}
	return slices.Sorted(maps.Keys(names))
}

// IsSet reports whether the project has used a value of a variable.
func (p *Project) IsSet(name string) bool { return p.setVariables[name] }

// ListEmptyVariables returns the variables without a value that the project refers to outside its services.
func (p *Project) ListEmptyVariables() []string {
	names := slices.Collect(maps.Keys(p.emptyVariables))
	for _, v := range p.Other.Items {
		if !strings.HasPrefix(v.Key, "x-") || strings.HasPrefix(v.Key, "x-selfware") { // an anchor counts where it is used
			names = append(names, v.ListEmptyVariables()...)
		}
	}
	return names
}

// ListEmptyVariables returns the variables without a value that a service refers to.
func (s *Service) ListEmptyVariables() []string {
	return append(s.Settings.ListEmptyVariables(), s.emptyInherited...)
}

// ListEmptyVariables returns the EmptyVariables of v and of all values inside it.
func (v *Value) ListEmptyVariables() (names []string) {
	for inner := range v.All() {
		names = append(names, inner.EmptyVariables...)
	}
	return names
}
