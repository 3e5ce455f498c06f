// Package bulkio copies long streams in larger pieces than io.Copy and net/http use. Each piece costs system calls and a switch
// of threads at every hop, and with small pieces that costs more than the copy itself.
package bulkio
