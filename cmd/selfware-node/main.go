package main

import (
	"os"

	"github.com/selfware/selfware/internal/cli"
)

// The linker can set these two, as in -X main.version=v1.2.3.
var (
	version string // the version that the program reports
	commit  string // the commit that was built, for builds in which Go does not record it
)

func main() { os.Exit(cli.Main(version, commit)) }
