package envfile

import (
	"fmt"
	"strings"

	"github.com/selfware/selfware/internal/syntax/composeenv"
)

// ParseCompose returns the KEY=VALUE entries of a file in the syntax of Docker Compose. A value may
// refer to earlier lines, to the variables in earlier, and to those in overrides, which take precedence.
// A name without a value leaves that variable as it is.
func ParseCompose(data []byte, earlier, overrides []string) (env []string, err error) {
	text, err := decodeEnvFile(data)
	if err != nil {
		return nil, err
	}
	entries, err := composeenv.Parse(text, lookUpIn(overrides), lookUpIn(earlier))
	lines := strings.Split(text+"\n", "\n")
	for _, e := range entries {
		line, next := lines[e.Line-1], lines[e.Line]
		isPlainValue := strings.HasSuffix(e.Value, `\`) && !strings.Contains(e.Source, " #") && !strings.Contains(e.Source, "\n")
		if isPlainValue && !isBlankOrComment(next) && continuesOnNextLine(line, e.Source, next) {
			return nil, fmt.Errorf("line %d: a backslash cannot continue a line in the format compose; "+
				"join the lines, put the value in quotes, or set env_format: plain", e.Line)
		}
		if !e.IsBare {
			env = append(env, e.Name+"="+e.Value)
		}
	}
	return env, err
}

// lookUpIn returns a function that finds a variable in a list of KEY=VALUE entries.
func lookUpIn(env []string) composeenv.LookUp {
	values := make(map[string]string, len(env))
	for _, entry := range env {
		name, value, _ := strings.Cut(entry, "=")
		values[name] = value
	}
	return composeenv.FromMap(values)
}
