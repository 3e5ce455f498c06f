package api_test

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
)

func TestOversizedTreeIsRefused(t *testing.T) {
	child := "- {id: a, run: " + strings.Repeat("x", 1000) + "}\n"
	file := "name: a\nchildren:\n" + strings.Repeat(child, 4100)
	_, err := newWorld(t, 1).nodes[0].client(t).Apply(t.Context(), "a", file, "")
	wantCode(t, err, apitype.CodeTooLarge, "the tree is too large")
}
