package textutil

import "bytes"

// IsUTF16 recognizes UTF-16 by its byte order mark, or by two leading ASCII characters.
func IsUTF16(b []byte) bool {
	return bytes.HasPrefix(b, []byte("\xff\xfe")) || bytes.HasPrefix(b, []byte("\xfe\xff")) ||
		len(b) >= 4 && (b[0]|b[2] == 0 && min(b[1], b[3]) > 0 || b[1]|b[3] == 0 && min(b[0], b[2]) > 0)
}
