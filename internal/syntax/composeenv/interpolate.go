package composeenv

import (
	"errors"
	"fmt"
	"strings"

	"github.com/selfware/selfware/internal/syntax/expand"
)

const (
	// maxAddedBytes limits the text that variables add to one file.
	maxAddedBytes = 1 << 20
	// maxDepth limits the nesting in ${A:-${B:-…}}.
	maxDepth = 16
)

// ErrTooLarge means that variables have added too much text. Values that refer to each other can double
// it with each line.
var ErrTooLarge = fmt.Errorf("variables add more than %d bytes to the file", maxAddedBytes)

// LookUp returns the value of a variable, and whether it is set.
type LookUp func(name string) (value string, isSet bool)

// FromMap returns a LookUp for the variables in a map.
func FromMap(values map[string]string) LookUp {
	return func(name string) (string, bool) {
		value, isSet := values[name]
		return value, isSet
	}
}

// FirstOf returns a LookUp that uses the first of the sources that has the variable.
func FirstOf(sources ...LookUp) LookUp {
	return func(name string) (string, bool) {
		for _, lookUp := range sources {
			if value, isSet := lookUp(name); isSet {
				return value, true
			}
		}
		return "", false
	}
}

// Interpolator replaces the variables in the values of one file.
type Interpolator struct {
	LookUp LookUp
	// OnMissing, if it is set, is called for each variable that has neither a value nor a default. Without
	// it, such a variable is empty, and one that is required with ? is an error.
	OnMissing func(name string, isRequired bool)
	sawUnset  bool // a variable was empty because it is not set
	added     int  // bytes that variables have added
}

// Interpolate replaces $$, $NAME and ${…}. Any other dollar sign stays.
func (in *Interpolator) Interpolate(text string) (string, error) { return in.interpolate(text, 0) }

func (in *Interpolator) interpolate(text string, depth int) (string, error) {
	var out strings.Builder
	for {
		before, after, found := strings.Cut(text, "$")
		out.WriteString(before)
		if !found {
			return out.String(), nil
		}
		var value, inner string
		var err error
		switch name := expand.LeadingName(after); {
		case name != "":
			text = after[len(name):]
			value, err = in.evaluate(name, depth)
		case strings.HasPrefix(after, "{"):
			inner, text, found = cutBraces(after)
			if !found || depth >= maxDepth {
				return "", errors.New("a ${ is never closed, or nested too deeply; write $$ for a dollar sign")
			}
			value, err = in.evaluate(inner, depth)
		default:
			value, text = "$", strings.TrimPrefix(after, "$")
		}
		if err != nil {
			return "", err
		}
		in.added += len(value)
		if in.added > maxAddedBytes {
			return "", ErrTooLarge
		}
		out.WriteString(value)
	}
}

// cutBraces returns the text between the brace that begins text and the matching brace, and the text after
// that. If a default opens more braces than it closes, it ends at the last brace.
func cutBraces(text string) (inner, rest string, found bool) {
	open, end := 0, -1
	for i := 0; i < len(text) && (i == 0 || open > 0); i++ {
		switch text[i] {
		case '{':
			open++
		case '}':
			open, end = open-1, i
		}
	}
	if end < 0 {
		return "", "", false
	}
	return text[1:end], text[end+1:], true
}

// evaluate returns the value of NAME, NAME:-default or a similar form.
func (in *Interpolator) evaluate(expr string, depth int) (string, error) {
	name := expand.LeadingName(expr)
	operation, emptyIsUnset := strings.CutPrefix(expr[len(name):], ":")
	isPlain := name == expr
	if name == "" || !isPlain && (operation == "" || !strings.Contains("-+?", operation[:1])) {
		return "", errors.New("a ${…} is not valid; write ${NAME} or ${NAME:-default}, or $$ for a dollar sign")
	}
	value, isSet := in.LookUp(name)
	isSet = isSet && (value != "" || !emptyIsUnset)
	isRequired := strings.HasPrefix(operation, "?")
	switch {
	case strings.HasPrefix(operation, "-") && !isSet, strings.HasPrefix(operation, "+") && isSet:
		return in.interpolate(operation[1:], depth+1)
	case !isSet && (isPlain || isRequired) && in.OnMissing != nil:
		in.OnMissing(name, isRequired)
	case !isSet && isRequired:
		return "", errors.New("a variable that the line requires with ? has no value")
	case !isSet && isPlain:
		in.sawUnset = true
	}
	return value, nil
}
