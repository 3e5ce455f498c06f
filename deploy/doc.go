// Package deploy has the files for init systems, packages and monitoring.
package deploy

import "embed"

// Units are the systemd units of this version, and the folder needrestart. The machines command installs
// them, and the doctor command compares the installed units with them.
//
//go:embed *.service needrestart
var Units embed.FS
