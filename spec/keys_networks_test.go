package spec

import (
	"strings"
	"testing"
)

func TestMistakesInNetworks(t *testing.T) {
	for keys, want := range map[string]string{
		"image: a, networks: [back, default]":                  "",
		"pool: {template: {image: a, networks: front}}":        "",
		"image: a, networks: [bakc]":                           `did you mean "back"`,
		"pool: {template: {image: a, networks: [monitoring]}}": "add networks: {monitoring: {}}",
		"image: a, networks: [back], network: host":            "cannot have networks",
		"run: a, networks: [back]":                             "is for containers",
	} {
		_, err := Parse("", []byte("name: shop\nnetworks:\n  front:\n  back: {internal: true}\nchildren: [{id: a, "+keys+"}]"))
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", keys, err, want)
		}
	}
}
