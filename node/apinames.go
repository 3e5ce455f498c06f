package node

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// apiNamesFile has further host names of the API, one a line. They are not in node.json, which
// earlier versions could not read then. The API looks here when it is called by a name that it does
// not know, so a new line needs no restart.
const apiNamesFile = "api-names"

// maxHostName is the length of the longest name in the DNS.
const maxHostName = 253

// CheckAPIName returns an error if a text is no host name.
func CheckAPIName(name string) error {
	if !wordy(name) || len(name) > maxHostName {
		return fmt.Errorf("cannot use --api-name %.64q: write a host name without a scheme or a port, such as n1.example.com", name)
	}
	return nil
}

// AddAPINames lets browsers and other clients call the node of a data dir by more host names.
func AddAPINames(dir string, names ...string) error {
	_, err := Load(dir)
	for _, name := range names {
		err = errors.Join(err, CheckAPIName(name))
	}
	if err != nil {
		return err
	}
	all := append(apiNames(dir), names...)
	slices.Sort(all)
	return writeFile(filepath.Join(dir, apiNamesFile), []byte(strings.Join(slices.Compact(all), "\n")+"\n"), 0o600)
}

func apiNames(dir string) []string {
	text, _ := os.ReadFile(filepath.Join(dir, apiNamesFile)) // most nodes have none
	return strings.Fields(string(text))
}
