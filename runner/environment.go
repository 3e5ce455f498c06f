package runner

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
)

// addEnv completes the environment of l, which has the base so far.
func (l *launch) addEnv(s *Spec, marker string) error {
	lists := [][]string{l.env, nodeEnv(s.EnvInherit...)}
	for _, name := range append([]string{s.EnvFile}, s.MoreEnvFiles...) {
		switch path := envFilePath(name, l.dir); {
		case path == "":
		case l.childCanChange(path):
			l.skippedEnvFiles = append(l.skippedEnvFiles, path)
		default:
			env, err := readEnvFile(l.cred, path)
			if err != nil {
				return err
			}
			lists = append(lists, env)
		}
	}
	l.env = mergeEnv(append(lists, s.Env, s.Secrets.Env, []string{marker})...)
	return nil
}

// envFilePath returns the file that an entry of env_file stands for; "" if there is nothing to read.
// A "-" before the name lets the file be missing, unless a file is really called like that.
func envFilePath(name, dir string) string {
	if name == "" {
		return ""
	}
	optional, marked := strings.CutPrefix(name, "-")
	switch {
	case !marked || !isMissing(inDir(dir, name)):
		return inDir(dir, name)
	case isMissing(inDir(dir, optional)):
		return ""
	}
	return inDir(dir, optional)
}

func isMissing(path string) bool {
	_, err := os.Stat(path)
	return errors.Is(err, syscall.ENOENT) || errors.Is(err, syscall.ENOTDIR)
}

// inDir returns the path that a process in dir means.
func inDir(dir, path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(dir, path)
}

// nodeEnv returns those of the variables that the node has. Its settings, of which its token is one,
// are for no child.
func nodeEnv(names ...string) (env []string) {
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

// getEnv returns the value of key in a merged list.
func getEnv(env []string, key string) string {
	for _, entry := range env {
		if k, v, _ := strings.Cut(entry, "="); k == key {
			return v
		}
	}
	return ""
}

// baseEnv is what all children see of the node's own environment.
func baseEnv() []string {
	env := nodeEnv("PATH", "HOME", "LANG", "TZ", "USER")
	if getEnv(env, "PATH") == "" {
		env = mergeEnv(env, []string{"PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"})
	}
	return env
}
