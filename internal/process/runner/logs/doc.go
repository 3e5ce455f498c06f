// Package logs stores the output of programs. It copies from the read ends of their pipes into files,
// or forwards the output to a log system such as the journal. It rotates the files, and reads them
// back as one stream. It knows nothing about processes.
//
// A log has a name ("shop/web") and several sources: stdout, stderr, each hook, and "selfware" for
// the starts and ends of runs. Below the folder of the store, shop/web/stdout.log has the latest
// output, byte for byte, and stdout.log.1.gz has the output before that. Beside each file is an
// index (stdout.idx, stdout.idx.1.gz) that says when each part arrived, and from which run.
//
// # Guarantees
//
//   - One goroutine copies everything (Store.Run). A silent stream costs its descriptor, and no
//     goroutine, thread, buffer or file.
//   - Lines are read back in the order in which they began to arrive. The output of a run comes before
//     its end mark, and the end mark comes before the next run.
//   - NewStream, Ended, Drain and Tail never wait for a disk.
//   - A file is rotated at the end of a line, or 64 KiB beyond its limit if the line is longer.
//   - At most 512 files are open at once, each with its index. At most 256 readers can follow logs.
//
// # Faults and their outcome
//
//   - A file cannot be written (full disk, wrong permissions): the program notices nothing. The output
//     is dropped and counted, and once writing works again a line in the log says how much is missing.
//   - The disk hangs: all logs stop, and programs block when their pipes (64 KiB) are full.
//   - The machine is overloaded: copying rests (package priority), and programs with much output wait.
//   - An index is missing or does not match its file (an earlier version wrote the file, the power
//     failed, somebody truncated it): the lines that the index does not cover have no time and no run.
//   - A log system is slow: the programs that write to it wait.
//   - A log system is gone or accepts nothing: the output goes into the files of the store, after a
//     line that says why.
//   - A program exits while another process still holds its pipe: Stream.Drain reads for 100 ms more.
//
// # How it is tested
//
// With pipes, sockets and a small file system that is full. Package runner tests it with processes.
package logs
