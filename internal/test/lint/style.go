package lint

import (
	"fmt"
	"go/ast"
	"go/token"
	"slices"
	"strings"
)

// maxOneWordPercent limits the share of unexported functions whose name is a single word.
const maxOneWordPercent = 25

// maxTerms limits the terms that one expression joins with && and ||.
const maxTerms = 5

// maxFields limits the direct fields of structs that tend to collect the state of every feature.
var maxFields = map[string]int{"internal/process/runner.proc": 20, "cluster.leader": 28}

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

// checkConditions finds boolean expressions with too many terms.
func checkConditions(t *tree) []finding {
	var found []finding
	for _, s := range t.productFiles() {
		var inspect func(ast.Node) bool
		inspect = func(n ast.Node) bool {
			e, ok := n.(ast.Expr)
			if !ok {
				return true
			}
			terms := splitTerms(e)
			if len(terms) == 1 {
				return true
			}
			if len(terms) > maxTerms {
				found = append(found, s.found(e.Pos(), "the condition has %d terms, %d at most: name its parts", len(terms), maxTerms))
			}
			for _, term := range terms { // a call's argument is a condition of its own
				ast.Inspect(term, inspect)
			}
			return false
		}
		ast.Inspect(s.file, inspect)
	}
	return found
}

// splitTerms returns the operands of && and || in e, also those inside parentheses and negations.
func splitTerms(e ast.Expr) []ast.Expr {
	switch e := ast.Unparen(e).(type) {
	case *ast.UnaryExpr:
		if e.Op == token.NOT {
			return splitTerms(e.X)
		}
	case *ast.BinaryExpr:
		if e.Op == token.LAND || e.Op == token.LOR {
			return append(splitTerms(e.X), splitTerms(e.Y)...)
		}
	}
	return []ast.Expr{e}
}

// checkOneWordNames measures how many unexported functions are named by a single word.
func checkOneWordNames(t *tree) []finding {
	var all, oneWord int
	for _, s := range t.productFiles() {
		for _, d := range s.file.Decls {
			f, ok := d.(*ast.FuncDecl)
			if !ok || f.Name.IsExported() || f.Name.Name == "main" || f.Name.Name == "init" {
				continue
			}
			all++
			if f.Name.Name == strings.ToLower(f.Name.Name) {
				oneWord++
			}
		}
	}
	if 100*oneWord <= maxOneWordPercent*all {
		return nil
	}
	return []finding{{"module", fmt.Sprintf(
		"%d of %d unexported functions are named by one word, %d %% at most: say what each does to what", oneWord, all, maxOneWordPercent)}}
}

// checkFieldCounts finds structs that have more fields than maxFields allows.
func checkFieldCounts(t *tree) []finding {
	var found []finding
	for _, s := range t.productFiles() {
		ast.Inspect(s.file, func(n ast.Node) bool {
			spec, ok := n.(*ast.TypeSpec)
			if !ok {
				return true
			}
			limit, limited := maxFields[s.folder()+"."+spec.Name.Name]
			body, isStruct := spec.Type.(*ast.StructType)
			if limited && isStruct && body.Fields.NumFields() > limit {
				found = append(found, s.found(spec.Pos(), "%s has %d fields, %d at most: give a feature's state a struct of its own",
					spec.Name.Name, body.Fields.NumFields(), limit))
			}
			return false
		})
	}
	return found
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
