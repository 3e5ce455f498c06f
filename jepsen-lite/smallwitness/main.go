package main

import (
	"os"

	"github.com/selfware/selfware/jepsen-lite/witness"
)

func main() {
	os.Exit(witness.Main(os.Args[min(2, len(os.Args)):])) // skip the subcommand "witness"
}
