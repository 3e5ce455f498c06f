package node

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// apiNamesFile lists additional host names of the API, one on each line. They are not in node.json,
// because earlier versions would then refuse that file. The API reads this file when a request has an
// unknown host name, so a new line needs no restart.
const apiNamesFile = "api-names"

// maxHostName is the length of the longest name in the DNS.
const maxHostName = 253

// CheckAPIName returns an error if name is not a host name.
func CheckAPIName(name string) error {
	if !isValidName(name) || len(name) > maxHostName {
		return fmt.Errorf("cannot use --api-name %.64q: write a host name without a scheme or a port, such as n1.example.com", name)
	}
	return nil
}

// AddAPINames adds host names under which browsers and other clients may call the API of the node in
// dir.
func AddAPINames(dir string, names ...string) error {
	_, err := Load(dir)
	for _, name := range names {
		err = errors.Join(err, CheckAPIName(name))
	}
	if err != nil {
		return err
	}
	all := append(readAPINames(dir), names...)
	slices.Sort(all)
	return writeFileAtomic(filepath.Join(dir, apiNamesFile), []byte(strings.Join(slices.Compact(all), "\n")+"\n"), 0o600)
}

func readAPINames(dir string) []string {
	text, _ := os.ReadFile(filepath.Join(dir, apiNamesFile)) // most nodes have no such file
	return strings.Fields(string(text))
}
