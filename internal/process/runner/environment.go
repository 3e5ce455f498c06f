package runner

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

// buildEnv completes the environment of l, which must hold the base environment already.
func (l *launch) buildEnv(s *Spec, marker string) error {
	lists := [][]string{l.env, lookUpNodeEnv(s.EnvInherit...)}
	parse := func(data []byte) ([]string, error) { return s.parseEnvFile(data, slices.Concat(lists...)) }
	for _, name := range append([]string{s.EnvFile}, s.MoreEnvFiles...) {
		switch path := envFilePath(name, l.dir); {
		case path == "":
		case l.childUserCanChange(path):
			l.skippedEnvFiles = append(l.skippedEnvFiles, path)
		default:
			env, err := readEnvFile(l.cred, path, parse)
			if err != nil {
				return err
			}
			lists = append(lists, env)
		}
	}
	l.env = mergeEnv(append(lists, s.Env, s.Secrets.Env, []string{marker})...)
	return nil
}

// envFilePath returns the path for an entry of env_file, or "" if there is nothing to read. A leading
// "-" makes the file optional, unless a file with that exact name exists.
func envFilePath(name, dir string) string {
	if name == "" {
		return ""
	}
	optional, marked := strings.CutPrefix(name, "-")
	switch {
	case !marked || !isMissing(resolveInDir(dir, name)):
		return resolveInDir(dir, name)
	case isMissing(resolveInDir(dir, optional)):
		return ""
	}
	return resolveInDir(dir, optional)
}

func isMissing(path string) bool {
	_, err := os.Stat(path)
	return errors.Is(err, syscall.ENOENT) || errors.Is(err, syscall.ENOTDIR)
}

// resolveInDir returns the file that path refers to for a process whose working directory is dir.
func resolveInDir(dir, path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(dir, path)
}

// lookUpNodeEnv returns KEY=VALUE for each of these variables that is set in the node's environment. The
// node's own settings (SELFWARE_*) include its token, and are never passed to a child.
func lookUpNodeEnv(names ...string) (env []string) {
	for _, name := range names {
		if value, ok := os.LookupEnv(name); ok && !strings.HasPrefix(name, "SELFWARE_") {
			env = append(env, name+"="+value)
		}
	}
	return env
}

// mergeEnv joins lists of KEY=VALUE; a later entry replaces an earlier one.
func mergeEnv(lists ...[]string) []string {
	var env []string
	at := make(map[string]int)
	for _, list := range lists {
		for _, entry := range list {
			key, _, _ := strings.Cut(entry, "=")
			if i, ok := at[key]; ok {
				env[i] = entry
				continue
			}
			at[key] = len(env)
			env = append(env, entry)
		}
	}
	return env
}

// getEnv returns the first value of key in a list of KEY=VALUE entries, or "" if there is none.
func getEnv(env []string, key string) string {
	for _, entry := range env {
		if k, v, _ := strings.Cut(entry, "="); k == key {
			return v
		}
	}
	return ""
}

const defaultPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

// baseEnv returns the part of the node's environment that every child gets.
func baseEnv() []string {
	env := lookUpNodeEnv("PATH", "HOME", "LANG", "TZ", "USER")
	if getEnv(env, "PATH") == "" {
		env = mergeEnv(env, []string{"PATH=" + defaultPath})
	}
	return env
}
