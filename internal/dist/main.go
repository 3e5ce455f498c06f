package main

import (
	"debug/buildinfo"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
)

func main() {
	if err := runSubcommand(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "dist:", err)
		os.Exit(1)
	}
}

func runSubcommand(args []string) error {
	switch {
	case len(args) == 5 && args[0] == "man":
		page, err := io.ReadAll(os.Stdin)
		if err == nil {
			_, err = fmt.Print(renderManPage(manTitle{name: args[1], section: args[2], date: args[3], summary: args[4]}, string(page)))
		}
		return err
	case len(args) == 3 && args[0] == "sbom":
		info, err := buildinfo.ReadFile(args[1])
		if err != nil {
			return err
		}
		out := json.NewEncoder(os.Stdout)
		out.SetIndent("", "  ")
		return out.Encode(buildSBOM(info, args[2]))
	}
	return errors.New("usage: dist man NAME SECTION DATE SUMMARY < PAGE, or dist sbom BINARY VERSION")
}
