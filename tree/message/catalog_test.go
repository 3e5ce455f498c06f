package message_test

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/selfware/selfware/tree/message"
)

// speakers are the packages whose state has messages.
var speakers = []string{"tree", "supervisor/core", "fsm", "tree/message"}

var catalogs = []string{"first.go", "today.go"}

// TestEveryMessageHasWords: what the core says by name has words, and enough arguments for them;
// and no words are left over.
func TestEveryMessageHasWords(t *testing.T) {
	makers := map[string]int{"newMessage": 0, "refusalError": 0, "specError": 0, "Refuse": 1, "New": 0} // and the place of the id
	literals, places := make(map[string]bool), regexp.MustCompile(`\{(\d)[qa]?\}`)
	for _, file := range sources(t) {
		ast.Inspect(file, func(n ast.Node) bool {
			if s, ok := literal(n); ok {
				literals[s] = true
			}
			call, ok := n.(*ast.CallExpr)
			if !ok {
				return true
			}
			at, makes := makers[called(call)]
			if !makes || len(call.Args) <= at {
				return true
			}
			id, named := literal(call.Args[at])
			if !named {
				return true
			}
			words, known := message.First[id]
			if today, reworded := message.Today[id]; reworded {
				words, known = today, true
			}
			if !known {
				t.Errorf("%q has no words", id)
			}
			for _, place := range places.FindAllStringSubmatch(words, -1) {
				if i, _ := strconv.Atoi(place[1]); i >= len(call.Args)-at-1 && !optional(words, place[0]) {
					t.Errorf("%q has no argument for %s in %q", id, place[0], words)
				}
			}
			return true
		})
	}
	all := maps.Clone(message.First)
	maps.Copy(all, message.Today)
	for id, words := range all {
		for _, name := range regexp.MustCompile(`\{([a-z]+)\}`).FindAllStringSubmatch(words, -1) {
			if !literals[name[1]] {
				t.Errorf("nobody fills %s in %q", name[0], words)
			}
		}
		if !wellFormed.MatchString(words) {
			t.Errorf("%q: these words have a place or brackets that are none: %q", id, words)
		}
		if !literals[id] {
			t.Errorf("nobody says %q", id)
		}
		if strings.ContainsAny(id, " :\x1e") || id == "" {
			t.Errorf("%q cannot be an id", id)
		}
	}
}

// TestFirstWordsStay: whoever needs this to pass with another digest changes what states of level
// 0 hold. Better words, and new ones, stand in Today.
func TestFirstWordsStay(t *testing.T) {
	const digest = "96607a8b"
	h := sha256.New()
	for _, id := range slices.Sorted(maps.Keys(message.First)) {
		fmt.Fprintf(h, "%q %q\n", id, message.First[id])
	}
	if now := hex.EncodeToString(h.Sum(nil)[:4]); now != digest {
		t.Errorf("the words of commit 042555e have changed (%s): write better ones into today.go", now)
	}
}

// wellFormed are words with whole places, and with brackets that have one.
var wellFormed = regexp.MustCompile(strings.ReplaceAll(
	`^(?:[^][{}]|PLACE|\[[^][{}]*PLACE(?:[^][{}]|PLACE)*\])*$`, "PLACE", `\{(?:\d[qa]?|[a-z]+)\}`))

// optional tells whether a place stands in brackets.
func optional(words, place string) bool {
	before, _, _ := strings.Cut(words, place)
	return strings.LastIndex(before, "[") > strings.LastIndex(before, "]")
}

func literal(n ast.Node) (string, bool) {
	lit, ok := n.(*ast.BasicLit)
	if !ok || lit.Kind != token.STRING {
		return "", false
	}
	s, err := strconv.Unquote(lit.Value)
	return s, err == nil
}

func called(call *ast.CallExpr) string {
	switch f := call.Fun.(type) {
	case *ast.Ident:
		return f.Name
	case *ast.SelectorExpr:
		if x, ok := f.X.(*ast.Ident); ok && x.Name == "message" {
			return f.Sel.Name
		}
	}
	return ""
}

func sources(t *testing.T) (files []*ast.File) {
	for _, folder := range speakers {
		paths, err := filepath.Glob(filepath.Join("..", "..", folder, "*.go"))
		if err != nil || len(paths) == 0 {
			t.Fatalf("no files of %s: %v", folder, err)
		}
		paths = slices.DeleteFunc(paths, func(p string) bool {
			return strings.HasSuffix(p, "_test.go") || slices.Contains(catalogs, filepath.Base(p))
		})
		for _, path := range paths {
			file, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
			if err != nil {
				t.Fatal(err)
			}
			files = append(files, file)
		}
	}
	return files
}
