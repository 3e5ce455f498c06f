package rtsignal

import (
	"strconv"
	"strings"
)

// The first and the last real-time signal.
const (
	Min = 34
	Max = 64
)

// Pattern is a regular expression for the names that Number accepts.
const Pattern = `^(SIG)?RT(MIN(\+([12]?[0-9]|30))?|MAX(-([12]?[0-9]|30))?)$`

// Name returns the name of a real-time signal, relative to SIGRTMIN or SIGRTMAX, whichever is nearer. It
// returns "" for other numbers.
func Name(number int) string {
	switch {
	case number < Min || number > Max:
		return ""
	case number == Min:
		return "SIGRTMIN"
	case number == Max:
		return "SIGRTMAX"
	case number-Min <= Max-number:
		return "SIGRTMIN+" + strconv.Itoa(number-Min)
	}
	return "SIGRTMAX-" + strconv.Itoa(Max-number)
}

// Number parses RTMIN, RTMIN+n, RTMAX-n and RTMAX, with or without the prefix SIG. It returns 0 for
// other names.
func Number(name string) int {
	name = strings.TrimPrefix(name, "SIG")
	if n, ok := parseOffset(name, "RTMIN", "+"); ok {
		return Min + n
	}
	if n, ok := parseOffset(name, "RTMAX", "-"); ok {
		return Max - n
	}
	return 0
}

// Canonical returns the name that Name uses for the same signal, or "" if name is not a real-time
// signal.
func Canonical(name string) string { return Name(Number(name)) }

// parseOffset parses a name that is base, or base followed by sign and a number, and returns that
// number.
func parseOffset(name, base, sign string) (n int, ok bool) {
	digits, ok := strings.CutPrefix(name, base+sign)
	if !ok {
		return 0, name == base
	}
	n, _ = strconv.Atoi(digits)
	return n, strconv.Itoa(n) == digits && n >= 0 && n <= Max-Min
}
