package runner

import (
	"strconv"
	"strings"
)

const (
	fixSourceAdvice   = "; shipped files are read-only on the nodes, so correct their source and apply the tree again"
	noexecStoreAdvice = "the node's store is on a file system that is mounted noexec: " +
		"mount it with exec, or give the node another folder with --store"
)

// explainShippedPaths rewrites a start error that names paths inside the shipped files of a process. Those paths lead
// into the node's store, where nobody may change anything. So it shortens them to $(FILES), and says where to make the
// change instead. Other errors are returned as they are.
func (s *folderState) explainShippedPaths(text string) string {
	for _, files := range s.files {
		inside := files + "/"
		if before, _, found := strings.Cut(text, noexecReason+`"`+inside); found {
			text = before + noexecStoreAdvice
		}
		if strings.Contains(reasonInStoredStartError(text), inside) {
			text += fixSourceAdvice
		}
		text = strings.ReplaceAll(text, inside, "$(FILES)/")
	}
	return text
}

// reasonInStoredStartError removes `cannot start "NAME"` from the beginning of a start error, and leaves the reason. The
// state stores these errors and tells them from crashes by their first words, so those words cannot change.
func reasonInStoredStartError(text string) string {
	text = strings.TrimPrefix(text, "cannot start ")
	name, _ := strconv.QuotedPrefix(text) // "" if the error names no command
	return text[len(name):]
}
