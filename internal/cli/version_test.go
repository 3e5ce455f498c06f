package cli

import (
	"runtime/debug"
	"testing"
)

func TestEveryBuildKnowsItsVersion(t *testing.T) {
	build := func(module string, pairs ...string) *debug.BuildInfo {
		info := &debug.BuildInfo{Main: debug.Module{Version: module}}
		for i := 0; i < len(pairs); i += 2 {
			info.Settings = append(info.Settings, debug.BuildSetting{Key: pairs[i], Value: pairs[i+1]})
		}
		return info
	}
	const revision, pseudo = "042555e1122334455", "v0.0.0-20260102030405-042555e11223"
	for _, tt := range []struct {
		name, linked, want string
		info               *debug.BuildInfo
	}{
		{"go install of a tag", "", "v1.2.3", build("v1.2.3")},
		{"make build of a tag", "042555e11223", "v1.2.3", build("v1.2.3", "vcs.revision", revision)},
		{"go install of a commit", "", sourceVersion + "+042555e11223", build(pseudo)},
		{"a commit after a tag", "", sourceVersion + "+042555e11223", build("v0.2.1-0.20260102030405-042555e11223")},
		{"a checkout", "", sourceVersion + "+042555e11223", build("(devel)", "vcs.revision", revision, "vcs.modified", "false")},
		{"a changed checkout", "", sourceVersion + "+042555e11223.dirty", build(pseudo+"+dirty", "vcs.revision", revision, "vcs.modified", "true")},
		{"make build with -buildvcs=false", "042555e11223", sourceVersion + "+042555e11223", build("(devel)")},
		{"a tarball", "", sourceVersion, build("(devel)")},
		{"no build information", "", sourceVersion, nil},
	} {
		if got := versionOfBuild(tt.info, tt.linked); got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}
