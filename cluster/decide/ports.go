package decide

import "strings"

// machineOf returns what nodes with these cluster addresses have in common if they share a machine.
func machineOf(address string) string {
	host := address[:max(0, strings.LastIndexByte(address, ':'))]
	if strings.HasPrefix(host, "127.") || host == "[::1]" {
		return "localhost"
	}
	return host
}
