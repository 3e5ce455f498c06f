package compose

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/syntax/composeenv"
)

const projectNameVariable = "COMPOSE_PROJECT_NAME"

// scope is the project itself, or a project that it includes. Each has its own folder and variables.
type scope struct {
	*loader
	dir        string
	lookUp     composeenv.LookUp // finds a variable in the environment or in .env
	inDotenv   composeenv.LookUp // finds a variable only in .env
	includedBy []string          // the files on the way from the input to this scope
	depth      int               // the number of includes on that way
	extended   map[string]*Value // the files that extends has read, by absolute path
}

// newScope returns a scope with the variables of some env files. The variables in outer take precedence.
func (l *loader) newScope(dir string, outer composeenv.LookUp, envFiles []string) *scope {
	values, fileOf, lacksVariable := make(map[string]string), make(map[string]string), make(map[string]bool)
	for _, path := range envFiles {
		l.noteEnvFile(path)
		name := l.relativePath(path)
		entries, err := l.parseEnvFile(path, outer, composeenv.FromMap(values))
		if err != nil {
			l.addProblem(name, err.Error())
		}
		for _, e := range entries {
			if !e.IsBare {
				values[e.Name], fileOf[e.Name], lacksVariable[e.Name] = e.Value, name, e.HasUnsetVariable
			}
		}
	}
	lookUpInFiles := func(name string) (string, bool) {
		value, isSet := values[name]
		if isSet {
			l.addRemark("${%s} is filled in from %s.", name, fileOf[name])
			l.noteIncomplete(lacksVariable[name], name+" in "+fileOf[name])
		}
		return value, isSet
	}
	return &scope{loader: l, dir: dir, lookUp: composeenv.FirstOf(outer, lookUpInFiles), inDotenv: composeenv.FromMap(values), extended: make(map[string]*Value)}
}

func (l *loader) noteEnvFile(path string) {
	if l.isNewNote("env file "+path) && fileExists(path) {
		l.project.EnvFiles = append(l.project.EnvFiles, path)
	}
}

func (l *loader) parseEnvFile(path string, overrides, earlier composeenv.LookUp) ([]composeenv.Entry, error) {
	text, err := l.readText(path)
	if err != nil {
		return nil, err
	}
	entries, err := l.parseAndNoteUses(text, overrides, earlier)
	if errors.Is(err, composeenv.ErrTooLarge) {
		l.countWork(maxWork / 4) // more than the text that was produced
	}
	for _, e := range entries {
		l.countWork(workPerValue + len(e.Value))
	}
	return entries, err
}

// dotenvPaths returns the env files that hold the variables of the project.
func (l *loader) dotenvPaths() (paths []string) {
	if len(l.EnvFiles) > 0 {
		l.project.setVariables[EnvFileFlagRecord] = true
		return l.EnvFiles
	}
	if list, _ := l.lookUpEnvironment("COMPOSE_ENV_FILES"); list != "" {
		for name := range strings.SplitSeq(list, ",") {
			paths = append(paths, joinUnlessAbs(l.Dir, name))
		}
		return paths
	}
	setting, _ := l.lookUpEnvironment("COMPOSE_DISABLE_ENV_FILE")
	if isDisabled, err := strconv.ParseBool(setting); err == nil && isDisabled {
		return nil
	}
	return dotenvIn(l.Dir)
}

// dotenvIn returns the path of .env in a folder, if that file exists.
func dotenvIn(dir string) []string {
	if path := filepath.Join(dir, ".env"); fileExists(path) {
		return []string{path}
	}
	return nil
}

// lookUpEnvironment finds a variable in the environment, and records that the project depends on it.
func (l *loader) lookUpEnvironment(name string) (string, bool) {
	value, isSet := l.LookUpEnv(name)
	if isSet {
		l.project.Environment[name] = value
		l.addRemark("${%s} is filled in from the environment of the import.", name)
	}
	return value, isSet
}

func (s *scope) valueOf(name string) string {
	value, _ := s.lookUp(name)
	return value
}

// setProjectName finds the name of the project, and makes it available as a variable.
func (s *scope) setProjectName(documents []*Value) {
	name := cmp.Or(s.ProjectName, s.valueOf(projectNameVariable))
	for i := len(documents) - 1; i >= 0 && name == ""; i-- {
		v := documents[i].Get("name")
		name = s.interpolateText(v)
		s.noteIncomplete(v.UnsetVariable != "", v.labelWithPosition("name"))
	}
	s.project.Name = name
	s.project.NormalizedName = normalizeName(cmp.Or(name, filepath.Base(s.dir)))
	s.project.NamesInDocker = s.listNamesInDocker(documents)
	s.lookUp = composeenv.FirstOf(composeenv.FromMap(map[string]string{projectNameVariable: s.project.NormalizedName}), s.lookUp)
}

// listNamesInDocker returns Project.NamesInDocker.
func (s *scope) listNamesInDocker(documents []*Value) []string {
	if name := s.valueOf(projectNameVariable); name != "" {
		return slices.Compact([]string{normalizeName(name), s.project.NormalizedName})
	}
	local, clusterFile := filepath.Base(s.dir), s.relativePath(FindClusterFile(s.Dir))
	for _, document := range documents {
		if v := document.Get("name"); v.File == "" || v.File != clusterFile {
			name, _ := (&composeenv.Interpolator{LookUp: s.lookUp}).Interpolate(v.Text) // after an error, Compose has not run
			local = cmp.Or(name, local)
		}
	}
	return slices.Compact([]string{s.project.NormalizedName, normalizeName(local)})
}

// normalizeName returns the name of a project as Compose writes it.
func normalizeName(name string) string {
	return strings.TrimLeft(strings.Map(func(r rune) rune {
		if textutil.IsAlphanumeric(r) || r == '_' || r == '-' {
			return r
		}
		return -1
	}, strings.ToLower(name)), "_-")
}

// interpolateAll replaces the variables in all values, but not in keys.
func (s *scope) interpolateAll(v *Value) {
	v.Text = s.interpolateText(v)
	for _, item := range v.Items {
		s.interpolateAll(item)
	}
}

func (l *loader) noteIncomplete(isIncomplete bool, what string) {
	if isIncomplete && l.isNewNote("incomplete "+what) {
		l.project.Incomplete = append(l.project.Incomplete, what)
	}
}

func (l *loader) noteMissingVariable(name string, isRequired bool) {
	problem := Problem{What: fmt.Sprintf("${%s}", name), Why: "it is empty, since neither the environment nor .env had it during the import", IsHarmless: true}
	if l.isNewNote(problem.What + problem.Why) {
		l.project.Problems = append(l.project.Problems, problem)
	}
	if isRequired && l.isNewNote("required "+name) {
		l.project.MissingVariables = append(l.project.MissingVariables, name)
	}
}

// interpolateText returns the text of v with its variables replaced. If the syntax is wrong, the text stays.
func (s *scope) interpolateText(v *Value) string {
	if !strings.Contains(v.Text, "$") || s.work > maxWork {
		return v.Text
	}
	lookUp := func(name string) (string, bool) {
		value, isSet := s.lookUp(name)
		if value != "" && name != projectNameVariable {
			v.Template = v.Text
		}
		if !s.noteUse(name, value) {
			v.EmptyVariables = append(v.EmptyVariables, name)
		}
		return value, isSet
	}
	in := composeenv.Interpolator{LookUp: lookUp, OnMissing: func(name string, isRequired bool) {
		v.UnsetVariable = name
		s.noteMissingVariable(name, isRequired)
	}}
	text, err := in.Interpolate(v.Text)
	switch {
	case errors.Is(err, composeenv.ErrTooLarge):
		s.countWork(maxWork)
	case err != nil:
		s.addProblem(v.labelWithPosition("a variable"), err.Error())
		return v.Text
	}
	s.countWork(len(text))
	return text
}
