package main

import (
	"net/url"
	"runtime/debug"
	"strings"
)

// sbom is a CycloneDX 1.5 document. It has no serial number and no timestamp, since those would differ
// between builds.
type sbom struct {
	Format   string `json:"bomFormat"`
	Spec     string `json:"specVersion"`
	Version  int    `json:"version"`
	Metadata struct {
		Component component `json:"component"`
	} `json:"metadata"`
	Components []component `json:"components"`
}

type component struct {
	Type       string     `json:"type"`
	Name       string     `json:"name"`
	Version    string     `json:"version"`
	URL        string     `json:"purl"`
	Properties []property `json:"properties,omitempty"`
}

type property struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

func newComponent(kind, module, version string, more ...property) component {
	return component{kind, module, version, "pkg:golang/" + strings.ToLower(module) + "@" + url.QueryEscape(version), more}
}

// buildSBOM lists the modules that the linker has put into a binary. It does not use go.mod, which also
// lists modules that only tests need.
func buildSBOM(info *debug.BuildInfo, version string) sbom {
	doc := sbom{Format: "CycloneDX", Spec: "1.5", Version: 1}
	var settings []property
	for _, s := range info.Settings {
		settings = append(settings, property{"go:build:" + s.Key, s.Value})
	}
	doc.Metadata.Component = newComponent("application", info.Main.Path, version, settings...)
	doc.Components = []component{newComponent("library", "stdlib", strings.TrimPrefix(info.GoVersion, "go"))}
	for _, m := range info.Deps {
		doc.Components = append(doc.Components, newComponent("library", m.Path, m.Version, property{"go:sum", m.Sum}))
	}
	return doc
}
