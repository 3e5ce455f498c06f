package twins

// Move is a move that would separate two services with the same image whose volumes share a node.
type Move struct {
	// Path is the service that would move, and Twin is a service that would stay.
	Path, Twin string
	// From and To are node ids. To has no twin.
	From, To string
	// MustNameTarget is true if a move without a target would go to a twin, as for the standby of a mirror.
	MustNameTarget bool
}
