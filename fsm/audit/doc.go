// Package audit describes the requests of operators that lead to no decision, and so would be in no event. The API writes
// an Entry to the log for each of them, so that the events name who has asked.
package audit
