package runner

import (
	"fmt"
	"os"
	"slices"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/syntax/envfile"
)

// readEnvFile reads a file in the format that docs/reference/programs.md describes. Its errors give the
// line number but never quote the file: everybody may see the errors, and the file may hold secrets or be
// the wrong file.
func readEnvFile(cred *syscall.Credential, path string, parse func([]byte) ([]string, error)) ([]string, error) {
	text, info, err := readFilePrefix(cred, path, envfile.MaxSize+1)
	switch {
	case err != nil:
		return nil, fmt.Errorf("cannot read env_file: %v", err)
	case !info.Mode().IsRegular() && !isNullDevice(info):
		return nil, fmt.Errorf("cannot read env_file %s: it is a folder, pipe, socket or device; use a regular file", path)
	case len(text) > envfile.MaxSize:
		return nil, fmt.Errorf("cannot read env_file %s: it is larger than %d bytes", path, envfile.MaxSize)
	}
	env, err := parse([]byte(text))
	if err != nil {
		return nil, fmt.Errorf("cannot read env_file %s, %v", path, err)
	}
	return env, nil
}

// isNullDevice reports whether a file is /dev/null, which counts as an empty file.
func isNullDevice(info os.FileInfo) bool {
	return info.Mode()&os.ModeCharDevice != 0 && uint64(info.Sys().(*syscall.Stat_t).Rdev) == unix.Mkdev(1, 3)
}

// parseEnvFile returns the KEY=VALUE entries of an env file of s. earlier has the variables that the file may refer to.
func (s *Spec) parseEnvFile(data []byte, earlier []string) ([]string, error) {
	switch {
	case s.EitherEnvFormat && !s.followsStart:
		return envfile.ParseEither(data)
	case !s.ComposeEnv:
		env, err := envfile.ParsePlain(data)
		if err == nil || !s.EitherEnvFormat {
			return env, err
		}
	}
	return envfile.ParseCompose(data, earlier, slices.Concat(s.Env, s.Secrets.Env))
}
