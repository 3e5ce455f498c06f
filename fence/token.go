package fence

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"os"
	"strconv"
)

// Variables in a child's environment. docs/reference/settings.md is generated from the comments on these
// lines.
const (
	Env           = "SELFWARE_FENCE"      // fencing token of this run; every later run of the child has a greater token, compared as text
	EnvEpoch      = "SELFWARE_EPOCH"      // second part of the fencing token, as a decimal number
	EnvGeneration = "SELFWARE_GENERATION" // first part of the fencing token, as a decimal number
)

// Width is the length of a token as text.
const Width = 8 + 1 + 16

// MaxGeneration is the greatest generation that fits into a token. No real cluster reaches it.
const MaxGeneration = 1<<32 - 1

// Token identifies a run of a child, and orders all runs of that child. The zero Token is older than
// every run.
type Token struct {
	Generation uint64
	Epoch      uint64
}

// String returns the token as text. The texts sort in the same order as the tokens.
func (t Token) String() string {
	return fmt.Sprintf("%08x-%016x", min(t.Generation, MaxGeneration), t.Epoch)
}

// Parse parses the text of a token. It accepts only the form that String returns, because other
// spellings would sort differently as text.
func Parse(s string) (Token, error) {
	bad := func(why string) (Token, error) {
		return Token{}, fmt.Errorf("cannot use %.40q as a fencing token: %s", s, why)
	}
	if len(s) != Width || s[8] != '-' {
		return bad("it is not of the form gggggggg-eeeeeeeeeeeeeeee")
	}
	var raw [12]byte
	if _, err := hex.Decode(raw[:], []byte(s[:8]+s[9:])); err != nil {
		return bad("it is not hexadecimal")
	}
	generation, _ := strconv.ParseUint(s[:8], 16, 32)
	epoch, _ := strconv.ParseUint(s[9:], 16, 64)
	t := Token{generation, epoch}
	if t.String() != s {
		return bad("it has capital letters")
	}
	return t, nil
}

// FromEnv returns the token of this process. It returns an error if there is no token, which means that
// the program was not started by selfware, or by a version that is too old.
func FromEnv() (Token, error) {
	s := os.Getenv(Env)
	if s == "" {
		return Token{}, fmt.Errorf("cannot tell which run of the child this is: %s is not set; is the program a child of selfware?", Env)
	}
	return Parse(s)
}

// Compare returns -1 if t belongs to an older run than o, 0 if both belong to the same run, and +1 if t
// belongs to a newer run.
func (t Token) Compare(o Token) int {
	return cmp.Or(cmp.Compare(t.Generation, o.Generation), cmp.Compare(t.Epoch, o.Epoch))
}

// Newer reports whether t belongs to a newer run than o.
func (t Token) Newer(o Token) bool { return t.Compare(o) > 0 }

// MarshalText encodes the token as a string, for JSON and other formats.
func (t Token) MarshalText() ([]byte, error) { return []byte(t.String()), nil }

// UnmarshalText reads what MarshalText writes.
func (t *Token) UnmarshalText(text []byte) (err error) {
	*t, err = Parse(string(text))
	return err
}
