package importer

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/syntax/composeenv"
	"github.com/selfware/selfware/tree"
)

// convertEnvironment converts environment, and returns the variables to which it gives a value.
func (s *composeService) convertEnvironment() map[string]string {
	from := s.takeSetting("environment")
	if len(from.listItems()) != len(s.Environment) {
		s.c.noteBadValue(from, "a variable is not NAME=value in a list, or NAME: value in a map")
	}
	own := make(map[string]string)
	for _, v := range s.Environment {
		if v.IsInherited {
			s.inheritVariable(v.Name, from)
			if value, isSet := s.outside.variables[v.Name]; isSet {
				own[v.Name] = value
			} else if s.c.hasImage() && s.p.src.countCopies(1) {
				s.unsetVariables = append(s.unsetVariables, v.Name)
			}
		} else {
			s.c.setEnv(v.Name, v.Value, from)
			own[v.Name] = v.Value
			if v.IsFromOutside {
				s.outside.setVariable(v.Name, v.Value)
			}
		}
	}
	return own
}

// inheritVariable passes on a variable from the node. A child with an image cannot inherit variables, so it gets the
// value that Compose would pass on here and now.
func (s *composeService) inheritVariable(name string, from *setting) {
	if s.c.hasImage() {
		if value, isSet := os.LookupEnv(name); isSet {
			s.c.setEnv(name, s.p.src.countExpansion(value), from)
			s.outside.setVariable(name, value)
			s.c.addRemark("%s is filled in from the environment of the import.", textutil.Shorten(name, maxQuoted))
		}
		return
	}
	if len(s.c.findOrAddKey("env_inherit").below) == maxSettings {
		s.c.leftOutBecause = fmt.Sprintf("it has more than %d variables without a value", maxSettings)
		return
	}
	s.c.appendToList("env_inherit", yamlQuote(name), from)
}

// removeUnsetVariables keeps the image from setting the variables that environment names without a value. The key would restart a
// running service, although its image seldom has such a variable, so that service gets the key only on request.
func (s *composeService) removeUnsetVariables() {
	if len(s.unsetVariables) == 0 {
		return
	}
	from, names := s.peekSetting("environment"), yamlList(s.unsetVariables)
	restartsAnyway := func(running *tree.Program) bool {
		losesValue := slices.ContainsFunc(s.unsetVariables, func(name string) bool { return hasVariable(running, name) })
		return losesValue || len(running.Container.UnsetEnv) > 0
	}
	switch {
	case s.hasOwnKey("env_unset"):
	case s.mayBehaveAsUnderDocker(restartsAnyway) && !s.p.isBelowLevel9():
		s.c.setKey("env_unset", names, from)
		if s.p.isFlat() {
			s.c.addWarning("environment: these variables have no value here, so they are not set: %s", strings.Join(mapStrings(s.unsetVariables, shortenName), ", "))
		}
	default:
		s.c.warnOfKey("environment", from.origin, fmt.Sprintf("some variables have no value here, but keep any value that the image gives them; "+
			"to remove them, which restarts the service, deploy once with `%s: {env_unset: %s}`", extensionKey, names))
	}
}

func shortenName(name string) string { return textutil.Shorten(name, maxQuoted) }

func hasVariable(p *tree.Program, name string) bool {
	_, isPlain := p.Env[name]
	return isPlain || p.SecretEnv[name] != ""
}

// convertEnvFiles refers to the env files if a node would read them as Compose does. Otherwise it copies
// their variables. own has the variables of environment, which take precedence.
func (s *composeService) convertEnvFiles(own map[string]string) {
	from := s.takeSetting("env_file")
	format, difference := composeEnvFormat, findProjectVariableUse(s.EnvFiles, own)
	if slices.ContainsFunc(s.EnvFiles, func(f compose.EnvFile) bool { return f.IsRaw }) {
		format, difference = plainEnvFormat, findNonPlainEntry(s.EnvFiles)
	}
	if difference != "" {
		s.c.addRemark("The variables of env_file are copied into env, including any passwords, because a node would not read %s as compose does.", difference)
	}
	for _, f := range s.EnvFiles {
		if difference != "" && f.Err == nil {
			s.copyEnvFile(f, own, from)
			continue
		}
		path := f.Path
		if f.IsOptional {
			path = "-" + path
		}
		s.c.addEnvFile(path, format, from)
		switch isMissing := errors.Is(f.Err, fs.ErrNotExist); {
		case f.Err != nil && !isMissing:
			s.c.addRemark("Check the env_file %s: %v.", f.Path, f.Err)
		case isMissing && format == plainEnvFormat:
			s.c.addRemark("The env_file %s does not exist here. A node reads it as plain NAME=value lines, without variables.", f.Path)
		}
	}
}

// copyAllEnvFiles copies the variables of the env files into env, because a child with an image would look for the
// files inside its image. own has the variables of environment, which take precedence.
func (s *composeService) copyAllEnvFiles(own map[string]string) {
	from := s.takeSetting("env_file")
	for _, f := range s.EnvFiles {
		switch {
		case f.Err == nil:
			s.copyEnvFile(f, own, from)
			s.c.addRemark("The variables of %s are copied into env, including any passwords. Move those to secrets.", s.p.pathFromTreeFile(f.Path))
		case !f.IsOptional || !errors.Is(f.Err, fs.ErrNotExist):
			s.c.warnOfSkipped("env_file", "the env_file "+s.p.pathFromTreeFile(f.Path), fmt.Sprintf("%v; fix that and import again", f.Err))
		}
	}
}

func (s *composeService) copyEnvFile(f compose.EnvFile, own map[string]string, from *setting) {
	for _, e := range f.Entries {
		_, isOverridden := own[e.Name]
		switch {
		case isOverridden, slices.Contains(s.unsetVariables, e.Name):
		case e.IsBare:
			s.inheritVariable(e.Name, from)
		default:
			s.c.setEnv(e.Name, e.Value, from)
			s.outside.setVariable(e.Name, e.Value)
		}
	}
}

func describeEntry(f compose.EnvFile, e composeenv.Entry) string {
	return fmt.Sprintf("line %d of %s", e.Line, f.Path)
}

// findNonPlainEntry describes the first entry that may have another value with env_format: plain. It
// returns "" if there is none.
func findNonPlainEntry(files []compose.EnvFile) string {
	for _, f := range files {
		for _, e := range f.Entries {
			if !isPlainEntry(e) {
				return describeEntry(f, e)
			}
		}
	}
	return ""
}

// isPlainEntry reports whether an entry is written as its name, = and its exact value, with or without
// quotes.
func isPlainEntry(e composeenv.Entry) bool {
	name, written, found := strings.Cut(strings.TrimPrefix(e.Source, "export "), "=")
	written = strings.TrimSpace(written)
	switch {
	case !found || strings.TrimSpace(name) != e.Name:
		return false
	case strings.IndexAny(written, `"'`) != 0:
		return written == e.Value && !strings.HasSuffix(written, `\`)
	}
	quote := written[:1]
	comment, isExact := strings.CutPrefix(written, quote+e.Value+quote)
	return isExact && !strings.ContainsAny(e.Value, "\\\n") && !strings.Contains(comment, quote)
}

// findProjectVariableUse describes the first entry that has another value with env_format: compose, because
// a node has neither the .env nor the environment of Compose. It returns "" if there is none.
func findProjectVariableUse(files []compose.EnvFile, own map[string]string) string {
	earlier := make(map[string]string)
	for _, f := range files {
		if f.Err != nil {
			continue
		}
		onNode, err := composeenv.Parse(f.Text, composeenv.FromMap(own), composeenv.FromMap(earlier))
		if err != nil {
			return f.Path
		}
		for i, e := range f.Entries {
			if _, isOverridden := own[e.Name]; !isOverridden && e != onNode[i] {
				return describeEntry(f, e)
			}
			if !e.IsBare {
				earlier[e.Name] = e.Value
			}
		}
	}
	return ""
}
