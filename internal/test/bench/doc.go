// Package bench measures a cluster of three real node processes on loopback addresses. Next to each
// figure it shows a baseline, called the floor. The floor is what the same primitives (fork and exec,
// hashicorp/raft on bolt, memberlist) cost without selfware's code. It is measured on the same machine
// and in the same run, alternating with the real nodes. On a shared machine absolute times mean little,
// so look at the ratio to the floor.
//
// The nodes and the commands are those of Config.Binary, which may be another version. Rows i, p, q, q2, r and s
// are different: their nodes, ports or API are compiled into the benchmark, so they measure this checkout.
//
// # What it starts
//
//   - The real cluster ("ours" in the report): three `selfware-node run` processes, each with its own
//     data dir in a temporary folder. They use the default ports on 127.0.91.1 to .3, or on the next
//     free address block.
//   - The bare cluster: three processes that run only raft and memberlist, with the same timeouts, on
//     the following address block.
//   - The bare supervisor: a process that forks, waits with wait4(-1) and forks again. It can make one
//     durable write to the bare cluster before each fork.
//   - For the rows about ports: a small server as a child, with HAProxy and systemd-socket-proxyd in
//     front of it if they are installed.
//   - For the rows about files and volumes: the commands apply and move, and an rsync daemon and two
//     PostgreSQL servers if they are installed.
//   - For the rows about logs and exec: a child that prints lines, and the same program in Docker if it is installed.
//   - For the rows about images: the container runtime alone, and `docker run` if Docker is installed.
//     Each of these rows runs in a process with its own network namespace. So does row c2, which drops packets.
//
// The real nodes and the bare supervisor run the same child: a program of about 350 bytes that first
// reads CLOCK_MONOTONIC and sends it to the benchmark as a datagram. So a figure covers supervision and
// exec, but not the start of a language runtime.
//
// # Guarantees
//
// Every row finishes within a time limit, or fails with an error that says what did not happen. When Run
// returns, even after a signal, all processes that it started are dead and its temporary folder is
// removed. If the benchmark itself is killed with SIGKILL, the parent-death signal kills its processes,
// and only the temporary folder stays, and in rows l3, l4 and z1 a container of the floor or of Docker.
//
// # Statistics
//
// The median is the middle sample. p99 is the smallest sample that 99 % of the samples do not exceed;
// with fewer than 100 samples it is the largest. Goals for a ratio are checked against the median. Goals
// for a time are checked against the worst sample or p99, as each goal states. A goal can carry a sentence that says
// where the time goes, which the report prints if the goal is missed.
//
// The rows check themselves: a row fails if a child does not restart. Separate tests cover the
// statistics, the goals, the tables, and real child and supervisor processes. They also check that an
// interrupted run leaves nothing behind.
package bench
