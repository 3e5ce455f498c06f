package lint

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"
)

// packagesForUsers are those that docs/reference/compatibility.md recommends.
var packagesForUsers = []string{
	"supervisor", "supervisor/health", "supervisor/breaker", "node", "function", "api/client", "api/apitype", "spec", "tree", "fence",
}

// typesForTheCluster are results of methods of trees that only the cluster calls. An alias would promise all their fields.
var typesForTheCluster = []string{"site.Route", "site.Baseline"}

// checkSignatures finds exported functions for users that take or return a type which users cannot name.
func checkSignatures(t *tree) (found []finding) {
	for _, s := range t.shipped() {
		if !slices.Contains(packagesForUsers, s.folder()) {
			continue
		}
		for _, decl := range s.file.Decls {
			if f, ok := decl.(*ast.FuncDecl); ok && isCallableByUsers(f) {
				found = append(found, findInternalTypes(s, f)...)
			}
		}
	}
	return found
}

func isCallableByUsers(f *ast.FuncDecl) bool {
	return f.Name.IsExported() && (f.Recv == nil || ast.IsExported(strings.TrimPrefix(types.ExprString(f.Recv.List[0].Type), "*")))
}

func findInternalTypes(s *source, f *ast.FuncDecl) (found []finding) {
	isInternal := make(map[string]bool) // by the name of the import
	for path, name := range s.imports() {
		isInternal[name] = within(path, module+"/internal")
	}
	for node := range ast.Preorder(f.Type) {
		used, ok := node.(*ast.SelectorExpr)
		if ok && isInternal[types.ExprString(used.X)] && !slices.Contains(typesForTheCluster, types.ExprString(used)) {
			found = append(found, s.found(used.Pos(), "%s uses %s, which is internal: give that type an alias", f.Name, types.ExprString(used)))
		}
	}
	return found
}
