// Package deploy has the files for init systems, packages and monitoring.
package deploy

import "embed"

// Units are the systemd units of this version. The doctor command compares the installed units with
// them.
//
//go:embed *.service
var Units embed.FS
