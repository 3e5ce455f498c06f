package textutil

import "strings"

// IsExceptionLine reports whether a line of a program's output is the one in which Python, Node.js, Java, Go
// or Rust says why the program has crashed.
func IsExceptionLine(line string) bool {
	for _, prefix := range []string{"Exception in thread ", "panic: ", "fatal error: "} {
		if strings.HasPrefix(line, prefix) {
			return true
		}
	}
	if strings.HasPrefix(line, "thread ") {
		return strings.Contains(line, " panicked at ")
	}
	class, _, _ := strings.Cut(line, ":")
	class, _, _ = strings.Cut(class, " [") // Node.js: TypeError [ERR_CODE]: message
	return !strings.ContainsAny(class, " \t") && (strings.HasSuffix(class, "Error") || strings.HasSuffix(class, "Exception"))
}
