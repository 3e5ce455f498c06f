package cli

import (
	"cmp"
	"fmt"
	"regexp"
	"runtime"
	"runtime/debug"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/flags"
)

// buildInfo is the output of `version --json`.
type buildInfo struct {
	Go      string `json:"go"`
	Level   int    `json:"level"` // the highest cluster level that the binary supports
	Version string `json:"version"`
}

func versionCommand() *command.Command {
	return &command.Command{
		Name: "version", Usage: "print the version",
		Group: command.Other, IsReadOnly: true,
		Examples: []command.Example{{Args: "version", Purpose: "Print the version of this binary"}},
		Flags:    []cli.Flag{flags.JSON()},
		Action: func(c *cli.Context) error {
			if c.Bool("json") {
				return console.PrintJSON(c, buildInfo{Go: runtime.Version(), Level: release.Level, Version: c.App.Version})
			}
			_, err := fmt.Fprintln(c.App.Writer, c.App.Version)
			return err
		},
	}
}

// sourceVersion is the version of this source code. scripts/release.sh reads this line.
const sourceVersion = "0.10.0-dev"

// findVersion returns the version that the program reports. Commands read it from c.App.Version.
func findVersion(linkedVersion, linkedCommit string) string {
	info, _ := debug.ReadBuildInfo()
	return cmp.Or(linkedVersion, versionOfBuild(info, linkedCommit))
}

// pseudoVersion matches the version that Go makes up for a commit without a tag. Its group is the commit.
var pseudoVersion = regexp.MustCompile(`[-.][0-9]{14}-([0-9a-f]{12})(\+dirty)?$`)

// versionOfBuild returns the tag of a tagged build. For other builds it returns sourceVersion, with
// the commit if that is known. info may be nil.
func versionOfBuild(info *debug.BuildInfo, linkedCommit string) string {
	known := linkedCommit
	if info != nil {
		module := info.Main.Version
		pseudo := pseudoVersion.FindStringSubmatch(module)
		switch {
		case pseudo != nil:
			known = cmp.Or(known, recordedCommit(info), pseudo[1])
		case module != "" && module != "(devel)":
			return module
		default:
			known = cmp.Or(known, recordedCommit(info))
		}
	}
	if known == "" {
		return sourceVersion
	}
	return sourceVersion + "+" + known
}

// recordedCommit returns the commit that Go recorded in the binary, with ".dirty" if the checkout had changes.
func recordedCommit(info *debug.BuildInfo) string {
	revision, dirty := "", ""
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision":
			revision = s.Value[:min(len(s.Value), 12)]
		case s.Key == "vcs.modified" && s.Value == "true":
			dirty = ".dirty"
		}
	}
	if revision == "" {
		return ""
	}
	return revision + dirty
}
