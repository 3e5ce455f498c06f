// Package deploy has the files for init systems, packages and monitoring.
package deploy

import "embed"

// Units are the units of systemd that go with this version; doctor compares the installed ones with them.
//
//go:embed *.service
var Units embed.FS
