package site

import "slices"

// This file has what the log stores for the check of an update, so that a new leader can continue that check.

// Baseline describes the sites of a tree just before an update. It is never modified.
type Baseline struct {
	Tree string `json:"tree"`
	// Skip is true if the operator has switched the check off for this update.
	Skip bool `json:"skip,omitempty"`
	// URLs has the URLs that answered the cluster's own request.
	URLs []AnsweringURL `json:"urls,omitempty"`
	// Pages has the latest answers to visitors.
	Pages []PageBaseline `json:"pages,omitempty"`
	// Down has the children with ports that did not serve.
	Down []string `json:"down,omitempty"`
}

// AnsweringURL is a URL with the status of its answer. Key and Address are as in a Route. A Named route has an entry for each
// of a few instances, with the address of that instance.
type AnsweringURL struct {
	Key     string `json:"key"`
	Address string `json:"address"`
	Status  int    `json:"status"`
}

// PageBaseline describes the answers of a child for one page.
type PageBaseline struct {
	Child string `json:"child"`
	Page  Page   `json:"page"`
	Counts
	// IsQuick is true if nearly all requests were answered within SlowTime.
	IsQuick bool `json:"quick,omitempty"`
}

// HasAnswers reports whether an update can wait for answers. b may be nil.
func (b *Baseline) HasAnswers() bool { return b != nil && len(b.URLs) > 0 }

// FindBaseline returns the baseline of a tree, or nil.
func FindBaseline(all []Baseline, treeName string) *Baseline {
	if i := slices.IndexFunc(all, func(b Baseline) bool { return b.Tree == treeName }); i >= 0 {
		return new(all[i])
	}
	return nil
}

// Fault says how the requests have failed because of which an update fails. It is empty for 5xx answers in general.
type Fault string

// The values of Fault.
const (
	FaultOfPage Fault = "page"
	FaultHang   Fault = "hang"
	Fault4xx    Fault = "4xx"
)
