package tree

// MaxWhy is the longest reason that an operator can give, in bytes.
const MaxWhy = 512

// Reset forgets the restarts that were counted at and below a path. It empties the restart windows, and
// sets the count of crashes in a row for move_after to 0. If siblings share a restart limit, the shared
// window is emptied. Restarts that are reserved for disconnected nodes stay reserved. Nothing starts: a
// child that has failed stays failed.
type Reset struct {
	Path string `json:"path"`
	By   string `json:"by,omitempty"`
	Why  string `json:"why,omitempty"`
}

func (Reset) isInput() {}
