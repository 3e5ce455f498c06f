package bundle

import (
	"go/scanner"
	"go/token"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// speakers are the packages whose messages get into reasons and logs.
var speakers = regexp.MustCompile(`^(net|os|os/exec|io|syscall|context|log/slog|github.com/hashicorp/(raft|memberlist)|github.com/selfware/.*)$`)

// TestVocabularyReference: words.txt has nearly all words in the texts of the program, and the names of its files, for
// the stack of a panic. A missing word only makes bundles harder to read, so a few may be. UPDATE=1 writes the file.
func TestVocabularyReference(t *testing.T) {
	list, err := exec.Command("go", "list", "-deps", "-f", "{{range .GoFiles}}{{$.ImportPath}} {{$.Dir}}/{{.}}\n{{end}}", "..").Output()
	if err != nil {
		t.Fatal(err)
	}
	words := make(map[string]bool)
	word, verb := regexp.MustCompile(`[a-z][a-z0-9]*`), regexp.MustCompile(`%[-+#.\[\]\d]*\w`)
	for line := range strings.Lines(string(list)) {
		pkg, file, _ := strings.Cut(strings.TrimSpace(line), " ")
		if !speakers.MatchString(pkg) || slices.Contains([]string{"importer", "web"}, filepath.Base(pkg)) {
			continue
		}
		for _, w := range word.FindAllString(strings.ToLower(filepath.Base(file)+" "+verb.ReplaceAllString(textsIn(t, file), " ")), -1) {
			words[w] = true
		}
	}
	if os.Getenv("UPDATE") != "" {
		writeWords(t, slices.Sorted(maps.Keys(words)))
		return
	}
	all, f := len(words), newFilter()
	if maps.DeleteFunc(words, func(w string, _ bool) bool { return f.words[w] }); len(words) > all/20 {
		t.Errorf("words.txt lacks %d of %d words: UPDATE=1 go test ./internal/cli/bundle -run Reference", len(words), all)
	}
}

func textsIn(t *testing.T, file string) string {
	source, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile(file, -1, len(source)), source, nil, 0)
	var texts []string
	for _, kind, literal := s.Scan(); kind != token.EOF; _, kind, literal = s.Scan() {
		if text, err := strconv.Unquote(literal); kind == token.STRING && err == nil {
			texts = append(texts, text)
		}
	}
	return strings.Join(texts, " ")
}

// writeWords begins a line where the first two letters change, so that a new word changes one line.
func writeWords(t *testing.T, words []string) {
	text := words[0]
	for i, w := range words[1:] {
		if (w + " ")[:2] == (words[i] + " ")[:2] {
			text += " " + w
		} else {
			text += "\n" + w
		}
	}
	if err := os.WriteFile("words.txt", []byte(text+"\n"), 0o644); err != nil {
		t.Fatal(err)
	}
}
