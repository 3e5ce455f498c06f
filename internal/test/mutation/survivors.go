package main

import (
	"os"
	"strings"
)

// readSurvivors gives the keys of the mutants that a file lists, one a line. Comments, after
// a #, are for people: why these survive.
func readSurvivors(file string) (map[string]bool, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	keys := make(map[string]bool)
	for line := range strings.Lines(string(text)) {
		if key := strings.TrimSpace(line); key != "" && !strings.HasPrefix(key, "#") {
			keys[key] = true
		}
	}
	return keys, nil
}
