package spec

import (
	"strings"

	"github.com/goccy/go-yaml/token"
)

// This file keeps input away from the YAML library for which it would need quadratic time or memory.

// dropBlankLines removes the lines that have only white space, and ends the last line with a line break. The
// scanner would copy a block once for each blank line at its end, and it refuses some valid blocks that have
// such lines. restoreScalars puts them back. lineNumbers has the original number of each remaining line.
func dropBlankLines(text string) (shortened string, lineNumbers []int) {
	var b strings.Builder
	b.Grow(len(text) + 1)
	number := 0
	for line := range strings.Lines(text) {
		number++
		if strings.Trim(line, whiteSpace) != "" {
			b.WriteString(strings.TrimSuffix(line, "\n"))
			b.WriteByte('\n')
			lineNumbers = append(lineNumbers, number)
		}
	}
	return b.String(), lineNumbers
}

// restoreLineNumbers undoes the effect of dropBlankLines on the positions of tokens.
func restoreLineNumbers(tokens token.Tokens, lineNumbers []int) {
	for _, tk := range tokens {
		tk.Position.Line = lineNumbers[min(max(tk.Position.Line, 1), len(lineNumbers))-1]
	}
}

// hideKeys empties the text of all keys until restore is called. The parser would store, with each value, a
// copy of all keys above that value.
func hideKeys(tokens token.Tokens) (restore func()) {
	var keys token.Tokens
	var texts []string
	for i, tk := range tokens {
		isText := tk.Type == token.StringType || tk.Indicator == token.QuotedScalarIndicator
		if isText && typeAt(tokens, i+1) == token.MappingValueType {
			keys, texts = append(keys, tk), append(texts, tk.Value)
			tk.Value = ""
		}
	}
	return func() {
		for i, tk := range keys {
			tk.Value = texts[i]
		}
	}
}

func typeAt(tokens token.Tokens, i int) token.Type {
	if i < 0 || i >= len(tokens) {
		return token.UnknownType
	}
	return tokens[i].Type
}

// openBracket is a [ or { that has not been closed yet.
type openBracket struct {
	isMap    bool
	hasColon bool // the current entry has a colon
}

// addEmptyValues adds a null token wherever a value is left out. The parser would do the same, but it moves
// all later tokens each time.
func addEmptyValues(tokens token.Tokens) token.Tokens {
	all := make(token.Tokens, 0, len(tokens))
	open := []openBracket{{}} // the first element stands for the file
	for i, tk := range tokens {
		all = append(all, tk)
		inner, next := &open[len(open)-1], typeAt(tokens, i+1)
		endsEntry := inner.isMap && (next == token.CollectEntryType || next == token.MappingEndType)
		isEmpty := false
		switch tk.Type {
		case token.SequenceStartType, token.MappingStartType:
			open = append(open, openBracket{isMap: tk.Type == token.MappingStartType})
		case token.SequenceEndType, token.MappingEndType:
			open = open[:max(1, len(open)-1)]
		case token.CollectEntryType:
			inner.hasColon = false
		case token.SequenceEntryType:
			isEmpty = isValueLeftOut(tokens, i, tk.Position.Column, next == token.SequenceEntryType)
		case token.MappingValueType:
			inner.hasColon = true
			isEmpty = endsEntry || !inner.isMap && i > 0 && isValueLeftOut(tokens, i, keyColumn(tokens, i-1), beginsKey(tokens, i+1))
		default:
			isEmpty = endsEntry && !inner.hasColon // as in {a, b}
			if isEmpty {
				all = append(all, token.MappingValue(tk.Position))
			}
		}
		if isEmpty {
			null := token.New("null", " null", &token.Position{Line: tk.Position.Line, Column: tk.Position.Column + 1})
			null.Type = token.ImplicitNullType
			all = append(all, null)
		}
	}
	return all
}

// isValueLeftOut reports whether the dash or colon at i has no value. column is where its entry begins, and
// nextIsAlike says whether the next token begins an entry of the same kind.
func isValueLeftOut(tokens token.Tokens, i, column int, nextIsAlike bool) bool {
	if i+1 == len(tokens) || tokens[i+1].Type == token.MappingValueType {
		return false
	}
	next := tokens[i+1].Position
	return next.Line > tokens[i].Position.Line && (next.Column < column || next.Column == column && nextIsAlike)
}

// keyColumn returns where the key that ends with token i begins, including its anchor or the * of an alias.
func keyColumn(tokens token.Tokens, i int) int {
	if typeAt(tokens, i-1) == token.AliasType {
		i--
	}
	if typeAt(tokens, i-2) == token.AnchorType && tokens[i-2].Position.Line == tokens[i].Position.Line {
		i -= 2
	}
	return tokens[i].Position.Column
}

// beginsKey reports whether a key, with or without an anchor, begins at token i.
func beginsKey(tokens token.Tokens, i int) bool {
	if typeAt(tokens, i) == token.AnchorType {
		i += 2
	}
	if typeAt(tokens, i) == token.AliasType {
		i++
	}
	return typeAt(tokens, i+1) == token.MappingValueType
}
