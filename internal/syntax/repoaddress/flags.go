package repoaddress

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// These variables have flags for every command of restic, and for `restic backup`.
const (
	FlagsVariable       = "RESTIC_FLAGS"
	BackupFlagsVariable = "RESTIC_BACKUP_FLAGS"
)

var (
	quotedText = regexp.MustCompile(`'([^']*)'|"([^"]*)"`)
	flagWord   = regexp.MustCompile(`(?:[^\s'"]|` + quotedText.String() + `)+`)
	// filterFlag matches the flags that hide snapshots from a list.
	filterFlag = regexp.MustCompile(`^(-H|--(host|tag|path|latest|last)\b)`)
	repoFlag   = regexp.MustCompile(`^(-r=?|--repo=)`)
)

// ParseFlags splits the value of a variable at the white space outside quotes. It refuses a filter in FlagsVariable.
func ParseFlags(variable, value string) (words []string, err error) {
	if strings.TrimSpace(flagWord.ReplaceAllString(value, "")) != "" {
		return nil, fmt.Errorf("%s in backup.env has a quote that is not closed", variable)
	}
	for _, word := range flagWord.FindAllString(value, -1) {
		words = append(words, quotedText.ReplaceAllString(word, "$1$2"))
	}
	if i := slices.IndexFunc(words, filterFlag.MatchString); i >= 0 && variable == FlagsVariable {
		const format = "%s in backup.env has %s, which would hide snapshots; remove it, or move --host and --tag to %s"
		return nil, fmt.Errorf(format, variable, filterFlag.FindString(words[i]), BackupFlagsVariable)
	}
	return words, nil
}

// CheckVariable returns an error if a variable of restic that is not a secret has wrong flags, or an address with a password.
func CheckVariable(variable, value string) (err error) {
	var words []string
	switch variable {
	case "RESTIC_REPOSITORY":
		words = []string{value}
	case FlagsVariable, BackupFlagsVariable:
		words, err = ParseFlags(variable, value)
	}
	if slices.ContainsFunc(words, func(word string) bool { return Password(repoFlag.ReplaceAllString(word, "")) != "" }) {
		return fmt.Errorf("%s in backup.env has a password, which would not be encrypted; write the address without it in backup.to, and give the password as a secret", variable)
	}
	return err
}
