// Package history defines the files that a run of jepsen-lite writes. Most are streams with one JSON
// value on each line. Values are stamped with CLOCK_MONOTONIC, which all processes of one machine share.
// The checkers read only these files, so an old run can be checked again.
//
//	run.json         Run     the options and the phases of the run
//	history.jsonl    Op      H: the requests of clients, and the responses
//	nemesis.jsonl    Fault   N: the faults, with the evidence that they took effect
//	witness.jsonl    Beat    W: the heartbeats of the children's processes
//	fenced.jsonl     Attempt F: attempts to write to registers that check epochs
//	stored.jsonl     Stored  V: what children found in their volumes and files, and what they saved
//	events.jsonl     Seen    X: the events that subscribers received
//	resources.jsonl  Sample  R: the resources that the agents used
//	log.json         Log     L: the raft logs, read from the data dirs afterwards
//
// # Guarantees
//
//   - A stream has one writer, which writes line by line. An interrupted run
//     leaves whole lines and perhaps one partial line, which is an error when it
//     is read.
//   - Times can be compared between all streams of a run, but not between runs.
package history
