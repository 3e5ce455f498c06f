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

// Pattern is a regular expression for the names that Number knows.
const Pattern = `^(SIG)?RT(MIN(\+([12]?[0-9]|30))?|MAX(-([12]?[0-9]|30))?)$`

// Name returns the name of a real-time signal, counted from the nearer end; "" for other numbers.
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

// Number reads RTMIN, RTMIN+n, RTMAX-n and RTMAX, with or without SIG. It returns 0 for other names.
func Number(name string) int {
	name = strings.TrimPrefix(name, "SIG")
	if n, ok := offset(name, "RTMIN", "+"); ok {
		return Min + n
	}
	if n, ok := offset(name, "RTMAX", "-"); ok {
		return Max - n
	}
	return 0
}

// Canonical returns the one of a signal's names that Name gives it; "" if it is no real-time signal.
func Canonical(name string) string { return Name(Number(name)) }

func offset(name, end, sign string) (n int, ok bool) {
	digits, ok := strings.CutPrefix(name, end+sign)
	if !ok {
		return 0, name == end
	}
	n, _ = strconv.Atoi(digits)
	return n, strconv.Itoa(n) == digits && n >= 0 && n <= Max-Min
}
