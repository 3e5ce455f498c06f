package supervisor

import "github.com/selfware/selfware/tree"

// funcName returns p.Func. It returns "" if p is nil or runs a process.
func funcName(p *tree.Program) string {
	if p == nil {
		return ""
	}
	return p.Func
}

// samePlacement reports whether two specs of a worker ask for the same kind of node.
func samePlacement(a, b *tree.ChildSpec) bool {
	return equalJSON(a.Placement, b.Placement) && funcName(a.Program) == funcName(b.Program)
}
