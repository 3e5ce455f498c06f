package client

import (
	"net/http"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/spec"
)

// This file keeps the meaning of tree files while the leader runs version 0.8. The leader parses and writes all files, and
// version 0.8 has today's defaults only in a file with defaultsMarker.

const defaultsMarker = "edition: 2\n"

// markFile returns a file that describes the same tree to every leader. It leaves an invalid file as it is, so that the errors have
// the right positions.
func markFile(text string) string {
	s, err := spec.ParseRequest("", []byte(text))
	if err != nil {
		return text
	}
	if marked := defaultsMarker + string(spec.Format(s)); len(marked) <= spec.MaxFile {
		return marked
	}
	return text + "\n" + defaultsMarker // it fits only with its aliases
}

func markFiles(texts []string) (marked []string) {
	for _, text := range texts {
		marked = append(marked, markFile(text))
	}
	return marked
}

// unmarkFile returns the file of a tree that a node has answered with. It refuses a file that leaves out the earlier defaults,
// because it would now describe another tree.
func unmarkFile(name, text string, answer http.Header) (string, error) {
	text, isMarked := strings.CutPrefix(text, defaultsMarker)
	if isMarked || answer.Get(apitype.HeaderLevel) != "" {
		return text, nil
	}
	const status = http.StatusConflict
	return "", &apitype.Problem{Title: http.StatusText(status), Status: status, Code: apitype.CodeRefused,
		Detail: "cannot read the file of " + name + ", because the tree has the earlier defaults of version 0.8, and the node that has answered still runs that version; " +
			"upgrade all nodes first, or use the command of version 0.8"}
}
