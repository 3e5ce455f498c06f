package spec

import (
	"slices"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

var imageInfoTable = table[tree.ImageInfo]{name: "image_info", doc: "What `apply` has found out about the image of a Compose service.",
	entries: []entry[tree.ImageInfo]{
		bind(entry[tree.ImageInfo]{name: "version", field: "ImageInfo.Version", examples: []any{exampleDigest},
			doc: "Identifies what the registry offered under the image's name, so that `pull_policy` downloads no image twice."},
			omitZero(textKind()), "", func(i *tree.ImageInfo) *string { return &i.Version }),
		bind(entry[tree.ImageInfo]{name: "healthcheck", field: "ImageInfo.HealthCheck", examples: []any{`{"Test":["CMD","true"]}`},
			doc: "The image's `HEALTHCHECK` as JSON, or `{}` if it has none."},
			omitZero(textKind()), "", func(i *tree.ImageInfo) *string { return &i.HealthCheck }),
	}}

// imageInfoEntry returns the key image_info. Diff leaves it out if it lists the image itself.
func imageInfoEntry() entry[draft] {
	e := bind(entry[draft]{name: "image_info", workerOnly: true, field: "Container.Info", examples: []any{map[string]any{"healthcheck": "{}"}},
		doc: "`apply` writes it for a Compose service, and reads it at later deploys. It has no effect on the child."},
		imageInfoTable.asKind(), tree.ImageInfo{}, func(d *draft) *tree.ImageInfo { return &d.container.Info })
	e.unchanged = func(old, new *draft) bool { return !slices.Equal(old.container.Folders, new.container.Folders) }
	e.summarize = func(d *draft) string {
		if d.container.Info == (tree.ImageInfo{}) {
			return ""
		}
		return textutil.Shorten(e.write(d), 60)
	}
	return e
}
