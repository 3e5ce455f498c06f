package lint

import (
	"errors"
	"go/ast"
	"go/token"
	"go/types"
	"strings"
	"testing"
)

// sampleImporter type-checks the packages of a tree in memory.
type sampleImporter struct {
	src      *tree
	packages map[string]*types.Package
}

func (imp sampleImporter) Import(path string) (pkg *types.Package, err error) {
	if known := imp.packages[path]; known != nil {
		return known, nil
	}
	for _, s := range imp.src.sources {
		if module+"/"+s.folder() == path {
			imp.packages[path], err = (&types.Config{Importer: imp}).Check(path, imp.src.fset, []*ast.File{s.file}, nil)
			return imp.packages[path], err
		}
	}
	return nil, errors.New("no such package")
}

// TestExports uses a release whose type Status has since moved from api to api/apitype.
func TestExports(t *testing.T) {
	files := map[string]string{
		releasedFolder + "/a_test.go": `package api; import "MODULE/api"
			var _ = api.Status{Nodes: api.Limit}
			var _ = (*api.Server).Run
			var _ interface{ Read() } = api.Source(nil)`,
		"api/a.go": `package api; import "MODULE/api/apitype"
			type Status = apitype.Status
			const Limit = apitype.Limit
			type Server struct{ /*server*/ }
			func (*Server) Run() {}
			type Source interface{ Read(); /*source*/ }
			/*api*/`,
		"api/apitype/a.go":  "package apitype; const Limit = 1; type Status struct{ Nodes int; /*status*/ }; /*apitype*/",
		"api/internal/a.go": "package internal; func New() {}",
		"cmd/x/a.go":        "package main; func New() {}",
	}
	for _, c := range []struct{ place, code, list, want string }{
		{"api", "type hidden struct{ New int }", "", ""},
		{"api", "func New() {}", "", "api.New: this exported name is new"},
		{"api", "func (Server) New() {}", "", "api.Server.New: "},
		{"server", "New int", "", "api.Server.New: "},
		{"server", "*hidden }; type hidden struct{ New int", "", "api.Server.New: "},
		{"source", "New()", "", "api.Source.New: "},
		{"status", "New int", "", "api/apitype.Status.New: "},
		{"apitype", "var New int", "", "api/apitype.New: "},
		{"api", "func New() {}", "# A comment.\n\nA reason.\n\tapi.New\n", ""},
		{"api", "func New() {}", "A reason.\n\n\tapi.New\n", ":3: api.New has no reason"},
		{"api", "func New() {}", "A reason.\n\tapi.New\n\tapi.New\n", ":3: api.New is released, is listed twice"},
		{"api", "", "A reason.\n\tapi.Gone\n", "remove this line"},
		{"api", "", "A reason.\n\tapi.Limit\n", "remove this line"},
		{"api", "var _ = undefined", "", "cannot check the exported names"},
	} {
		src := &tree{fset: token.NewFileSet()}
		for name, text := range files {
			src.add(name, strings.NewReplacer("MODULE", module, "/*"+c.place+"*/", c.code).Replace(text))
		}
		found := checkExports(src, sampleImporter{src, make(map[string]*types.Package)}, c.list)
		if c.want == "" && len(found) > 0 || c.want != "" && (len(found) != 1 || !strings.Contains(found[0].String(), c.want)) {
			t.Errorf("%q in %s, with the list %q: found %v, want %q", c.code, c.place, c.list, found, c.want)
		}
	}
}
