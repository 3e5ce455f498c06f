package view

import "strings"

// Risk is something that a request takes away or opens.
type Risk struct {
	ID   string `json:"id" doc:"The same as long as the risk stays the same. A confirmation names it"`
	Code string `json:"code" doc:"The kind of risk. Later versions may add codes" example:"url_opened"`
	Tree string `json:"tree,omitempty"`
	// Change says what happens, and Remedy says how to avoid it.
	Change string `json:"change"`
	Remedy string `json:"remedy" doc:"How to avoid the change"`
	// NeedsYes is set if the change loses data or opens something. The leader then refuses the request until it is confirmed.
	NeedsYes bool `json:"needs_yes,omitempty" doc:"The change loses data or opens something, so the request needs a confirmation"`
}

// String returns the change with its remedy.
func (r Risk) String() string { return r.Change + "; to avoid that, " + r.Remedy }

// FormatConfirmation returns the value of the parameter confirm that accepts these risks.
func FormatConfirmation(risks []Risk) string {
	var ids []string
	for _, r := range risks {
		ids = append(ids, r.ID)
	}
	return strings.Join(ids, ".")
}
