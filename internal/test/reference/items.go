package reference

import (
	"go/ast"
	"go/parser"
	"go/token"
	"reflect"
	"strconv"
	"strings"
	"testing"
)

// Item is a constant, or a field of a struct, as its declaration has it.
type Item struct {
	Name  string // such as CodeBusy, or Settings.Bind
	Value string // of the constant, or the field's name in JSON
	Text  string // the comment, as a sentence
}

// Items gives the constants and the fields of structs that a Go file declares, in its order.
func Items(t *testing.T, file string) (all []Item) {
	t.Helper()
	parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.ParseComments)
	if err != nil {
		t.Fatal(err)
	}
	ast.Inspect(parsed, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.ValueSpec:
			if len(n.Values) != 1 {
				break
			}
			if value, ok := n.Values[0].(*ast.BasicLit); ok {
				all = append(all, Item{n.Names[0].Name, unquoted(value), Sentence(n.Doc.Text() + n.Comment.Text())})
			}
		case *ast.TypeSpec:
			fields, ok := n.Type.(*ast.StructType)
			if !ok {
				break
			}
			for _, f := range fields.Fields.List {
				if f.Tag == nil || len(f.Names) != 1 {
					continue
				}
				key, _, _ := strings.Cut(reflect.StructTag(unquoted(f.Tag)).Get("json"), ",")
				all = append(all, Item{n.Name.Name + "." + f.Names[0].Name, key, Sentence(f.Doc.Text() + f.Comment.Text())})
			}
		}
		return true
	})
	return all
}

func unquoted(l *ast.BasicLit) string {
	if text, err := strconv.Unquote(l.Value); err == nil {
		return text
	}
	return l.Value // a number
}

// Sentence makes a sentence of a comment or of a line of help.
func Sentence(text string) string {
	text = strings.TrimSpace(text)
	if text == "" {
		return ""
	}
	if !strings.HasSuffix(text, ".") {
		text += "."
	}
	return strings.ToUpper(text[:1]) + text[1:]
}
