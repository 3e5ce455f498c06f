package reaper

import (
	"errors"
	"os"
	"slices"
	"strconv"
	"syscall"
)

// Word is the only argument of the reaper.
const Word = "__selfware_reap"

// StatusFD is the descriptor to which the reaper writes why it cannot start the command. It is closed after the start.
const StatusFD = 3

// The reaper's environment has the command's arguments as A0, A1 and so on, and the command's variables as E0, E1 and so
// on. Under their own names, variables such as GODEBUG would affect the reaper.
const (
	argumentPrefix = "A"
	variablePrefix = "E"
	lastFDKey      = "LAST_FD"
)

// Environment returns the environment of a reaper that runs argv with the variables env. lastFD is the reaper's highest
// descriptor. The command inherits only standard input, output and error.
func Environment(argv, env []string, lastFD int) []string {
	own := []string{"GOMAXPROCS=1", "HOME=/", lastFDKey + "=" + strconv.Itoa(lastFD)}
	return slices.Concat(own, encodeList(argumentPrefix, argv), encodeList(variablePrefix, env))
}

func encodeList(prefix string, values []string) (env []string) {
	for i, value := range values {
		env = append(env, prefix+strconv.Itoa(i)+"="+value)
	}
	return env
}

func readList(prefix string) (values []string) {
	for {
		value, found := os.LookupEnv(prefix + strconv.Itoa(len(values)))
		if !found {
			return values
		}
		values = append(values, value)
	}
}

// findProgram returns the file that the name of a program stands for, given the PATH in env.
func findProgram(name string, env []string) (string, error) {
	if slices.Contains([]byte(name), '/') {
		return name, nil
	}
	const key, mayExecute = "PATH=", 1
	var folders []string
	for _, entry := range env {
		if len(entry) >= len(key) && entry[:len(key)] == key {
			folders = splitAt(entry[len(key):], ':')
		}
	}
	for _, folder := range folders {
		path := folder + "/" + name
		if info, err := os.Stat(path); err == nil && !info.IsDir() && syscall.Access(path, mayExecute) == nil {
			return path, nil
		}
	}
	return "", errors.New("executable file not found in $PATH")
}

// splitAt returns the parts of text between separators, without the empty parts.
func splitAt(text string, separator byte) (parts []string) {
	start := 0
	for i := range len(text) + 1 {
		if i < len(text) && text[i] != separator {
			continue
		}
		if i > start {
			parts = append(parts, text[start:i])
		}
		start = i + 1
	}
	return parts
}
