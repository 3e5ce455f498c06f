// Package logs keeps what programs write: it copies the read ends of their pipes into files, or
// passes it on to a log system; it rotates the files, and reads them back as one stream. It knows
// nothing of processes.
//
// A log has a name ("shop/web") and several sources: stdout, stderr, each hook, and "selfware" for
// the starts and ends of runs. Below the folder of the store, shop/web/stdout.log has what was
// written last, byte for byte, and stdout.log.1.gz what was written before that. Beside each is an
// index (stdout.idx, stdout.idx.1.gz) that says when each part arrived, and from which run.
//
// # Guarantees
//
//   - One goroutine copies everything (Store.Run). A silent stream costs its descriptor, and no
//     goroutine, thread, buffer or file.
//   - Lines are read back in the order in which they began to arrive. What a run wrote comes before
//     its end, and that before the next run.
//   - NewStream, Ended, Drain and Tail never wait for a disk.
//   - A file is rotated at the end of a line, or 64 KiB beyond its limit if the line is longer.
//   - At most 512 files are open at once, each with its index, and at most 256 readers follow.
//
// # Faults and their outcome
//
//   - A file cannot be written (full disk, wrong rights): who writes to the pipe notices
//     nothing. The output is dropped and counted, and once writing works again a line in the log
//     says how much is missing.
//   - The disk hangs: all logs stop, and programs block when their pipes (64 KiB) are full.
//   - An index is missing or does not fit its file (an earlier version wrote it, the power failed,
//     somebody truncated it): the lines that it does not cover have no time and no run.
//   - A log system is slow: the programs that write to it wait. It is gone or takes nothing: their
//     output goes into the files of the store, after a line that says why.
//   - A program ends and another one still holds its pipe: Stream.Drain reads for 100 ms more.
//
// # How it is tested
//
// With pipes, sockets and a small file system that is full. Package runner tests it with processes.
package logs
