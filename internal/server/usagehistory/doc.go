// Package usagehistory keeps the processor and memory use of one node and its children for the last hour.
//
// The history is only in memory, and its size is limited. Times are given as ages, so the histories of several
// nodes fit together even if their clocks differ.
package usagehistory
