package client

import "github.com/selfware/selfware/spec"

// This file marks the tree files that the client sends. A leader of version 0.9 refuses some files without defaultsMarker,
// because it takes them for files of an older command. Later versions ignore the marker.

const defaultsMarker = "edition: 2\n"

// markFile returns the file of the same tree with defaultsMarker. It leaves an invalid file as it is, so that the errors have the
// right positions.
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
