package textfile

import (
	"fmt"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Decode returns the text of a file in UTF-8, or in UTF-16 with a byte order mark. The text has no such mark. Do not
// use it for the value of a secret, which must keep its bytes.
func Decode(data []byte) (string, error) {
	text, _, err := transform.String(unicode.BOMOverride(transform.Nop), string(data))
	if before, _, found := strings.Cut(text, "\x00"); found {
		return "", fmt.Errorf("line %d has a zero byte, as in a binary file or in UTF-16 without a byte order mark; save the file as UTF-8",
			strings.Count(before, "\n")+1)
	}
	return text, err
}
