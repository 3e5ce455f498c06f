// Command smallwitness is `jepsen-lite witness` without the rest of the tester, whose packages take far
// longer to initialize than a node takes to start a process. Runs with thousands of children need it
// (jepsen-lite run --witness).
package main
