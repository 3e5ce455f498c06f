package decide

import "strings"

// machineOf returns a name for the machine of a cluster address. Nodes on the same machine get the same
// name.
func machineOf(address string) string {
	host := address[:max(0, strings.LastIndexByte(address, ':'))]
	if strings.HasPrefix(host, "127.") || host == "[::1]" {
		return "localhost"
	}
	return host
}
