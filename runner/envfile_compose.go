package runner

import (
	"strings"

	"github.com/selfware/selfware/internal/composeenv"
)

// parseComposeEnv returns the KEY=VALUE entries of a file in the syntax of Docker Compose. A value may
// refer to earlier lines, to the variables in earlier, and to those in overrides, which take precedence.
// A name without a value leaves that variable as it is.
func parseComposeEnv(data []byte, earlier, overrides []string) (env []string, err error) {
	text, err := decodeEnvFile(data)
	if err != nil {
		return nil, err
	}
	entries, err := composeenv.Parse(text, lookUpIn(overrides), lookUpIn(earlier))
	for _, e := range entries {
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
