package main

import (
	"fmt"
	"os"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/shipping/upload"
	"github.com/selfware/selfware/spec"
)

// editionBenefits says in a few words why a service should use edition 2.
const editionBenefits = "defaults that keep services up (retries, rolling updates, automatic rollback)"

// lacksEdition reports whether a valid tree file has no key edition. The spec cannot tell, because it is
// the same with edition: 1.
func lacksEdition(text string) bool {
	root, err := spec.ReadDocument("", []byte(text))
	return err == nil && !slices.ContainsFunc(root.Items, func(v *spec.Value) bool { return v.Key == "edition" })
}

// adviseEditionOfFiles calls adviseEdition for those of the valid tree files that have no edition.
func adviseEditionOfFiles(c *cli.Context, files []upload.File) {
	var paths []string
	for _, file := range files {
		if !c.Bool("json") && lacksEdition(file.Text) {
			paths = append(paths, file.Path)
		}
	}
	adviseEdition(c, paths)
}

// adviseEdition prints one line about tree files that have no edition, if a person is reading.
func adviseEdition(c *cli.Context, files []string) {
	if len(files) > 0 && isTerminal(os.Stderr) {
		fmt.Fprintf(c.App.ErrWriter, "%s: add the line `edition: 2` to get %s, or `edition: 1` to silence this hint\n", shortList(files), editionBenefits)
	}
}
