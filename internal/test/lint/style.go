package lint

import (
	"go/ast"
	"go/token"
	"slices"
	"strings"
)

// productFiles returns the files that are neither tests nor test tools.
func (t *tree) productFiles() []*source {
	return slices.DeleteFunc(t.shipped(), func(s *source) bool { return within(s.folder(), "internal/test") })
}

// checkHeaders finds if and switch statements whose header does more than declare a variable or take
// an error.
func checkHeaders(t *tree) []finding {
	var found []finding
	for _, s := range t.productFiles() {
		ast.Inspect(s.file, func(n ast.Node) bool {
			var header ast.Stmt
			switch n := n.(type) {
			case *ast.IfStmt:
				header = n.Init
			case *ast.SwitchStmt:
				header = n.Init
			}
			if header != nil && !declaresOrTakesError(header) {
				found = append(found, s.found(n.Pos(), "the header does work: give that statement its own line"))
			}
			return true
		})
	}
	return found
}

func declaresOrTakesError(header ast.Stmt) bool {
	assign, ok := header.(*ast.AssignStmt)
	if !ok {
		return false
	}
	if assign.Tok == token.DEFINE {
		return true
	}
	return assign.Tok == token.ASSIGN && len(assign.Rhs) == 1 && hasErrorName(assign.Lhs[len(assign.Lhs)-1])
}

func hasErrorName(e ast.Expr) bool {
	if selector, ok := e.(*ast.SelectorExpr); ok {
		e = selector.Sel
	}
	id, ok := e.(*ast.Ident)
	return ok && (id.Name == "err" || id.Name == "errno" || strings.HasSuffix(id.Name, "Err"))
}

// checkSeeds finds packages whose property tests would draw another seed in each run.
func checkSeeds(t *tree) []finding {
	seeded := make(map[string]bool)
	for _, s := range t.sources {
		if strings.Contains(s.text, "seed.SetForRapid()") {
			seeded[s.folder()] = true
		}
	}
	var found []finding
	for _, s := range t.sources {
		if _, usesRapid := s.imports()["pgregory.net/rapid"]; usesRapid && !seeded[s.folder()] {
			found = append(found, s.found(s.file.Package, "the property tests have no fixed seed: call seed.SetForRapid from an init function"))
		}
	}
	return found
}
