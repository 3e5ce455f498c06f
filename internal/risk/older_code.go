package risk

import (
	"github.com/selfware/selfware/tree"
)

// ListOlderCode returns the risk of giving a child older code than has run on its volumes. affected has the paths of its workers,
// or the names of volumes without a worker.
//
// The child identifies the risk, because a running update may reach more of its workers while a person reads the question.
func ListOlderCode(child string, affected []string) (risks List) {
	risks.AddHarmfulAbout(OlderCode, child,
		"older code replaces code that may have converted the data of "+listSomeNames(affected)+", and may refuse or damage that data",
		"deploy a fix of the newer code, unless you know that the older code can use the data")
	return risks.InTree(tree.TreeName(child))
}
