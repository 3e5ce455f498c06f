package spec

import (
	"fmt"
	"strings"
	"testing"
)

func TestEnvListsAreBounded(t *testing.T) {
	for key, most := range map[string]int{"env_file": maxEnvFiles, "env_inherit": maxInherited} {
		for _, n := range []int{most, most + 1} {
			_, err := Parse("t.yaml", fmt.Appendf(nil, "{name: t, children: [{id: a, run: a, %s: [%sA]}]}", key, strings.Repeat("A, ", n-1)))
			if (err != nil) != (n > most) {
				t.Errorf("%s with %d: %v", key, n, err)
			}
		}
	}
}
