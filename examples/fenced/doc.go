// Command fenced increments a counter in a file, and shows how a fencing token protects that file. Each
// step checks the token and writes the count atomically. So an old run that was frozen, replaced and
// then resumed can no longer write.
//
//	fenced --file /var/lib/counter [--every 1s]   count, once per interval
//	fenced --file /var/lib/counter --step         count, once per line of standard input
//
// Under selfware the program finds its token in the environment (examples/fenced.yaml runs it as an
// exclusive child). The count is in FILE, and the greatest token seen is in FILE.fence. All runs must
// see the same local file, as they do under `selfware-node dev`. For several machines use a database:
// fenced.lua is the same step as a Redis script.
//
// # Faults
//
//   - There is no token: the program does not start.
//   - A newer run has counted: the program exits with code 3 and leaves the file unchanged.
//   - The program crashes in the middle of a step: the file has either the old or the new count.
//
// The test runs the program twice, with the newer token first. It also runs the script against
// redis-server, if that is installed.
package main
