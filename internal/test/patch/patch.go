package patch

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// Patch replaces the one place in a file where a text stands.
type Patch struct{ file, old, new string }

// In is the patch that replaces old by new in a file.
func In(file, old, new string) Patch { return Patch{file, old, new} }

// File is the one that the patch changes.
func (p Patch) File() string { return p.file }

// Write makes the changed files, and some that are given whole, in dir, and gives the file
// for go build -overlay. Names of files are relative to source, or absolute.
func Write(source, dir string, patches []Patch, whole map[string]string) (overlay string, err error) {
	texts := make(map[string]string)
	for _, p := range patches {
		if err := p.apply(source, texts); err != nil {
			return "", err
		}
	}
	maps.Copy(texts, whole)
	replace := make(map[string]string)
	for name, text := range texts {
		changed := filepath.Join(dir, strconv.Itoa(len(replace))+"-"+filepath.Base(name))
		if err := os.WriteFile(changed, []byte(text), 0o644); err != nil {
			return "", err
		}
		replace[within(source, name)] = changed
	}
	data, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return "", err
	}
	overlay = filepath.Join(dir, "overlay.json")
	return overlay, os.WriteFile(overlay, data, 0o644)
}

func within(source, name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(source, name)
}

// apply changes the text of the patch's file, which is read on first use.
func (p Patch) apply(source string, texts map[string]string) error {
	text, known := texts[p.file]
	if !known {
		data, err := os.ReadFile(within(source, p.file))
		if err != nil {
			return fmt.Errorf("cannot patch: %w", err)
		}
		text = string(data)
	}
	if n := strings.Count(text, p.old); n != 1 {
		return fmt.Errorf("cannot patch %s: it has %q %d times, not once", p.file, p.old, n)
	}
	texts[p.file] = strings.Replace(text, p.old, p.new, 1)
	return nil
}
