package patch

import (
	"fmt"
	"strings"
)

// Parse reads patches from a diff. It has a line "--- FILE" before the places in a file and
// "@@ WHAT" before each; their lines begin with "-", "+" or, if they stay, a space. There are no
// line numbers: a place is found by its text.
func Parse(diff string) (patches []Patch, err error) {
	file, open := "", false
	for i, line := range strings.Split(strings.TrimSuffix(diff, "\n"), "\n") {
		kind, rest := line, ""
		if line != "" {
			kind, rest = line[:1], line[1:]
		}
		switch name, isFile := strings.CutPrefix(line, "--- "); {
		case isFile:
			file, open = name, false
		case strings.HasPrefix(line, "@@ ") && file != "":
			patches, open = append(patches, In(file, "\n", "\n")), true
		case line == "":
			open = false
		case !open || !strings.Contains(" -+", kind):
			return nil, fmt.Errorf("cannot read the diff: line %d belongs to no place in a file: %q", i+1, line)
		default:
			p := &patches[len(patches)-1]
			if kind != "+" {
				p.old += rest + "\n"
			}
			if kind != "-" {
				p.new += rest + "\n"
			}
		}
	}
	return patches, nil
}
