package spec

import (
	"fmt"

	"github.com/goccy/go-yaml/token"
)

// valueTags has the tags of a document, such as !reset. The key is the token before the tag: the colon after a key,
// or the name of an anchor.
type valueTags map[*token.Token]string

// removeTags takes the tags out of tokens, so that the parser sees only their values. tokenGuard has refused the tags
// that are not accepted.
func removeTags(tokens token.Tokens) (token.Tokens, valueTags, *Error) {
	kept, tags := tokens[:0], make(valueTags)
	for _, tk := range tokens {
		if tk.Type != token.TagType {
			kept = append(kept, tk)
			continue
		}
		last := len(kept) - 1
		switch {
		case typeAt(kept, last) != token.MappingValueType && typeAt(kept, last-1) != token.AnchorType:
			return nil, nil, errorAtToken(tk, fmt.Sprintf("the tag %q must follow a key", tk.Value), "")
		case tags[kept[last]] != "":
			return nil, nil, errorAtToken(tk, "a value has at most one tag", "")
		}
		tags[kept[last]] = tk.Value
	}
	return kept, tags, nil
}

// apply returns value with the tag that follows the token before, if there is one. It changes a copy, because
// aliases may share value.
func (t valueTags) apply(before *token.Token, value *node) *node {
	if t[before] == "" {
		return value
	}
	tagged := *value
	tagged.tag = t[before]
	return &tagged
}
