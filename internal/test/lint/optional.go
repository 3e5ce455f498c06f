package lint

import (
	"go/ast"
	"strings"
)

// checkOptionalInterfaces finds type assertions to an interface of ours that has no compile-time check. Without the
// check, a method whose signature has changed still compiles, and the assertion silently fails.
func checkOptionalInterfaces(t *tree) []finding {
	isInterface, isChecked := make(map[string]bool), make(map[string]bool)
	for _, s := range t.productFiles() {
		for n := range ast.Preorder(s.file) {
			switch n := n.(type) {
			case *ast.TypeSpec:
				if _, ok := n.Type.(*ast.InterfaceType); ok {
					isInterface[s.qualifiedName(n.Name)] = true
				}
			case *ast.ValueSpec:
				if n.Names[0].Name == "_" && len(n.Values) > 0 {
					isChecked[s.qualifiedName(n.Type)] = true
				}
			}
		}
	}
	var found []finding
	for _, s := range t.productFiles() {
		for _, asserted := range assertedTypes(s.file) {
			name := s.qualifiedName(asserted)
			if literal, ok := asserted.(*ast.InterfaceType); ok && !isUnwrap(literal) {
				found = append(found, s.found(asserted.Pos(), "give this interface a name, and add `var _ NAME = T{}` for each type T that implements it"))
			} else if isInterface[name] && !isChecked[name] {
				found = append(found, s.found(asserted.Pos(), "%s has no compile-time check: add `var _ NAME = T{}` for each type T that implements it", name))
			}
		}
	}
	return found
}

// assertedTypes returns the types of all type assertions, and of the cases of all type switches.
func assertedTypes(file *ast.File) (asserted []ast.Expr) {
	for n := range ast.Preorder(file) {
		switch n := n.(type) {
		case *ast.TypeAssertExpr:
			if n.Type != nil {
				asserted = append(asserted, n.Type)
			}
		case *ast.TypeSwitchStmt:
			for _, clause := range n.Body.List {
				asserted = append(asserted, clause.(*ast.CaseClause).List...)
			}
		}
	}
	return asserted
}

// isUnwrap reports whether an interface has only the method Unwrap, which package errors defines.
func isUnwrap(literal *ast.InterfaceType) bool {
	methods := literal.Methods.List
	return len(methods) == 1 && len(methods[0].Names) == 1 && methods[0].Names[0].Name == "Unwrap"
}

// qualifiedName returns a type's name with the folder of its package, such as "fsm.Leveled". It returns "" if e is
// not a name.
func (s *source) qualifiedName(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return s.folder() + "." + e.Name
	case *ast.SelectorExpr:
		for importPath, name := range s.imports() {
			if calls(e, name, e.Sel.Name) {
				return strings.TrimPrefix(importPath, module+"/") + "." + e.Sel.Name
			}
		}
	}
	return ""
}
