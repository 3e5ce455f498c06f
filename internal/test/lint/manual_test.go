package lint

import (
	"go/ast"
	"go/types"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// packagesWithPublicTypes have types that occur in the signatures of packagesForUsers.
var packagesWithPublicTypes = []string{"access", "cluster", "doctor", "gossip", "view"}

var (
	goBlock = regexp.MustCompile("(?s)```go\n(.*?)```")
	// goName matches a name such as Grace, Child.Grace, supervisor.Child or life.Ready. Its groups are the two parts.
	goName = regexp.MustCompile(`\b(?:(\w+)\.)?([A-Z][a-z]\w*)`)
	// foreignCell matches the first cell of a row. In the tables about migration, that cell has the names of another library.
	foreignCell = regexp.MustCompile(`(?m)^\|[^|]*`)
	quotedText  = regexp.MustCompile(`"[^"]*"`)
)

// variablesOfTheManual are the names that the pages give to values of our types.
var variablesOfTheManual = []string{"sup", "h", "n", "life", "api"}

// TestManualShowsExistingGoNames checks the Go names in the sentences, tables and fragments of the manual. Other tests
// compile its whole programs.
func TestManualShowsExistingGoNames(t *testing.T) {
	root := moduleRoot(t)
	src, err := load(root)
	if err != nil {
		t.Fatal(err)
	}
	public := listPublicNames(src)
	for _, page := range []string{"docs/guides/go-library.md", "docs/reference/go-library.md"} {
		text, err := os.ReadFile(filepath.Join(root, page))
		if err != nil {
			t.Fatal(err)
		}
		shown := public.findShownNames(string(text))
		if len(shown) < 50 {
			t.Errorf("%s shows only %d names", page, len(shown))
		}
		for _, name := range shown {
			if !public[name] {
				t.Errorf("%s shows %s, which no public package has", page, name)
			}
		}
	}
}

// publicNames has each exported name alone, and after its package or type: Grace, Child.Grace and supervisor.Child. It also
// has each package and type with only the dot.
type publicNames map[string]bool

func (p publicNames) add(owner, name string) {
	if ast.IsExported(name) {
		p[name], p[owner+"."], p[owner+"."+name] = true, true, true
	}
}

func listPublicNames(t *tree) publicNames {
	public := make(publicNames)
	for _, s := range t.shipped() {
		if !slices.Contains(packagesForUsers, s.folder()) && !slices.Contains(packagesWithPublicTypes, s.folder()) {
			continue
		}
		for _, decl := range s.file.Decls {
			if f, ok := decl.(*ast.FuncDecl); ok && f.Recv != nil {
				if isCallableByUsers(f) {
					public.add(strings.TrimPrefix(types.ExprString(f.Recv.List[0].Type), "*"), f.Name.Name)
				}
				continue
			}
			for _, id := range declares(decl) {
				public.add(path.Base(s.folder()), id.Name)
			}
			public.addFields(decl)
		}
	}
	return public
}

// addFields adds the fields and interface methods of the exported types in decl.
func (p publicNames) addFields(decl ast.Decl) {
	for node := range ast.Preorder(decl) {
		spec, ok := node.(*ast.TypeSpec)
		if !ok || !spec.Name.IsExported() {
			continue
		}
		for part := range ast.Preorder(spec.Type) {
			if field, ok := part.(*ast.Field); ok {
				for _, id := range field.Names {
					p.add(spec.Name.Name, id.Name)
				}
			}
		}
	}
}

// findShownNames returns the names on a page that should be ours. In blocks of code, it takes only names that follow a dot.
func (p publicNames) findShownNames(page string) (names []string) {
	collect := func(code string, takesBareNames bool) {
		for _, m := range goName.FindAllStringSubmatch(quotedText.ReplaceAllString(code, ""), -1) {
			switch owner := m[1]; {
			case owner == "" && takesBareNames, slices.Contains(variablesOfTheManual, owner):
				names = append(names, m[2])
			case p[owner+"."], ast.IsExported(owner):
				names = append(names, m[0])
			}
		}
	}
	for _, block := range goBlock.FindAllStringSubmatch(page, -1) {
		collect(block[1], false)
	}
	own, migration, _ := strings.Cut(regexp.MustCompile("(?s)```.*?```").ReplaceAllString(page, ""), "\n## Migrating")
	for _, m := range span.FindAllStringSubmatch(own+foreignCell.ReplaceAllString(migration, ""), -1) {
		collect(m[1], true)
	}
	return names
}
