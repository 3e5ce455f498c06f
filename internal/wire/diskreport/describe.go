package diskreport

import (
	"cmp"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
)

// otherTrees stands for the consumers that the reader may not see.
const otherTrees Kind = "other trees"

// HideOtherTrees replaces the consumers of all trees but one with their sum. If visibleTree is "", it hides nothing.
func HideOtherTrees(all []Consumer, visibleTree string) (shown []Consumer) {
	for _, c := range all {
		if treeName, _, _ := strings.Cut(c.Name, "/"); treeName == "" || visibleTree == "" || treeName == visibleTree {
			shown = append(shown, c)
		} else if i := slices.IndexFunc(shown, func(c Consumer) bool { return c.Kind == otherTrees }); i >= 0 {
			shown[i].Amount += c.Amount
		} else {
			shown = append(shown, Consumer{Kind: otherTrees, Amount: c.Amount})
		}
	}
	return shown
}

// Describe lists consumers with their amounts, for use in a sentence.
func Describe(all []Consumer, format func(amount int64) string) string {
	var parts []string
	for _, c := range all {
		amount := format(c.Amount)
		if c.Incomplete && c.Kind != Other {
			amount = "at least " + amount
		}
		parts = append(parts, describeConsumer(c)+" ("+amount+")")
	}
	return textutil.AndList(parts)
}

func describeConsumer(c Consumer) string {
	if c.Kind == Other && c.Incomplete {
		return "files that are not selfware's or were not counted"
	}
	return cmp.Or(map[Kind]string{
		Container: "the files in the container of " + c.Name,
		Volume:    "the volume " + c.Name,
		Incoming:  "an incoming copy of the volume " + c.Name,
		Retired:   "a retired copy of the volume " + c.Name,
		Backup:    "a backup of the volume " + c.Name,
		Logs:      "the logs of " + c.Name,
		Files:     "the shipped files and images of " + c.Name,
		Deleting:  "data that is being deleted",
		State:     "the raft log and its snapshots",
		Other:     "files that are not selfware's",
	}[c.Kind], string(c.Kind))
}
