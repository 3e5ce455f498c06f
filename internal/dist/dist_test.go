package main

import (
	"os"
	"regexp"
	"runtime/debug"
	"strings"
	"testing"
)

func TestManPage(t *testing.T) {
	for markdown, want := range map[string]string{
		"## init\n\nFirst.\n\nSecond.": ".SH INIT\n\\&First.\n.PP\n\\&Second.\n",
		".yaml, a\\b and µs":           `\&.yaml, a\eb and \[u00B5]s`,
		"see [`--bind`](#x), a *run*":  `see \fB\-\-bind\fR, a \fIrun\fR`,
		"```yaml\n# no heading\n```":   ".EX\n\\&# no heading\n.EE\n",
		"| Key | Value | Default | Meaning |\n|---|\n| k | a \\| b |  | Text. |": ".TP\n\\&k\n\\&Text.\n.br\n\\&Value: a | b\n.SH",
	} {
		if got := renderManPage(manTitle{"selfware-tree", "5", "2026-01-01", "trees"}, markdown); !strings.Contains(got, want) {
			t.Errorf("%q lacks %q:\n%s", markdown, want, got)
		}
	}
}

func TestSBOM(t *testing.T) {
	doc := buildSBOM(&debug.BuildInfo{GoVersion: "go1.26.8", Main: debug.Module{Path: "a.example/main"},
		Deps: []*debug.Module{{Path: "a.example/Lib", Version: "v2.0.0+incompatible"}}}, "v1.0.0")
	got := doc.Metadata.Component.URL
	for _, c := range doc.Components {
		got += " " + c.URL
	}
	if got != "pkg:golang/a.example/main@v1.0.0 pkg:golang/stdlib@1.26.8 pkg:golang/a.example/lib@v2.0.0%2Bincompatible" {
		t.Error(got)
	}
}

func TestModuleCanBeInstalled(t *testing.T) {
	text, err := os.ReadFile("../../go.mod")
	if line := regexp.MustCompile(`(?m)^(replace|exclude)\b.*`).Find(text); err != nil || line != nil {
		t.Errorf("go install refuses a module with %q (%v)", line, err)
	}
}
