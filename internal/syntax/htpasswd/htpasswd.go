package htpasswd

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unicode"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/base/textutil/textfile"
)

// Limits of the cost of a hash. Each step doubles the time of a check, which is about a second at MaxCost.
const (
	minCost = 4
	MaxCost = 14
)

const howToCreate = "create a line with: htpasswd -nB NAME"

// File maps the name of each user to the hash of the password.
type File map[string]string

// Parse reads lines of the form NAME:HASH. It skips empty lines and comments.
func Parse(data []byte) (File, error) {
	text, err := textfile.Decode(data)
	if err != nil {
		return nil, err
	}
	users := make(File)
	for i, line := range strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text), "\n") {
		if err := users.addLine(strings.TrimSpace(line)); err != nil {
			return nil, fmt.Errorf("line %d %w", i+1, err)
		}
	}
	if len(users) == 0 {
		return nil, errors.New("it has no user; " + howToCreate)
	}
	return users, nil
}

func (f File) addLine(line string) error {
	if line == "" || line[0] == '#' {
		return nil
	}
	name, rest, found := strings.Cut(line, ":")
	hash, _, _ := strings.Cut(rest, ":") // nginx allows a comment as a third field
	switch {
	case !found || name == "" || strings.ContainsFunc(name, unicode.IsControl):
		return errors.New("is not of the form NAME:HASH; " + howToCreate)
	case f[name] != "":
		return errors.New("repeats the user of an earlier line; remove one of them")
	}
	f[name] = hash
	return checkHash(hash)
}

func checkHash(hash string) error {
	const saltAndSumLength = 53
	if strings.HasPrefix(hash, "$$2") {
		return errors.New("has each $ twice, as in a Compose file; write it once")
	}
	fields := strings.Split(hash, "$")
	isBcrypt := strings.HasPrefix(hash, "$2a$") || strings.HasPrefix(hash, "$2b$") || strings.HasPrefix(hash, "$2y$")
	if !isBcrypt || len(fields) < 4 {
		return errors.New("has no bcrypt hash, which begins with $2y$; " + howToCreate)
	}
	cost, _ := strconv.Atoi(fields[2])
	hasOddLetter := strings.ContainsFunc(fields[3], func(r rune) bool { return !textutil.IsAlphanumeric(r) && r != '.' && r != '/' })
	switch {
	case len(fields) > 4 || len(fields[2]) != 2 || cost < minCost || len(fields[3]) != saltAndSumLength || hasOddLetter:
		return errors.New("has a damaged hash, or more than one user; " + howToCreate)
	case cost > MaxCost:
		return fmt.Errorf("has the cost %d, which takes too long to check; the limit is %d, as in: htpasswd -nB -C 10 NAME", cost, MaxCost)
	}
	return nil
}
