// Package daemontest runs Debian's daemons on a real node, from tree files that "selfware-node
// import" has made and nobody has edited. Each must come up, answer, reload if it can, and stop
// within its grace with nothing left.
//
// "make test-daemons" installs them and runs the tests, as root. They have namespaces of their own
// for network, mounts, processes and IPC, so the daemons use their usual ports and paths, and those
// of the machine stay untouched.
//
// # TestPorts
//
// "make test-ports" installs what examples/front and examples/data need, and runs them on three nodes in network
// namespaces. It moves Redis and PostgreSQL 30 times each under six clients that write without pause: no acknowledged
// write may be lost, and no connection refused. The shared directory is a tmpfs, not a network file system. It also
// moves PostgreSQL with a volume 30 times, and kills the source, the target or the leader during each move: the whole
// node, its agent or its store. The kills must hit every phase of a move. No acknowledged write may be lost, and the
// balances and page checksums must be right. ONLY=UnderKills runs only this test, and SELFWARE_SEED chooses the kills.
// It restores the backups of examples/postgres and examples/backup after the loss of a node and of the whole cluster,
// and interrupts a migration with a failure, a crash and a power cut. ONLY=FloatingAddress runs examples/address against
// mocks of the providers, and counts the assignments after power cuts, pauses and partitions. It needs SELFWARE_TEST_ALL=1.
//
// # TestBackups
//
// "make test-backups" checks P28 on three such nodes. PostgreSQL, MariaDB and SQLite each get 15 backups while six
// clients write; ONLY=postgres, "mariadb" or "sqlite" runs one of them. During most runs the test kills the volume's
// home, the node with the copy or the leader: the whole node, its agent or its store. SELFWARE_SEED chooses the
// moments, and some of them fall into the freeze. After each run, the test starts the database on the files of the copy
// that is listed. The database must pass its own check, have no torn transaction, and have every write that was
// confirmed before the instant of the backup. Every seventh backup is also restored with "volumes restore", half of
// them after the home was killed. SQLite's backups also go into a repository, and each snapshot is restored with plain
// restic and checked in the same way.
//
// ONLY=repository runs the tests with a repository that hangs, is slow, full, missing, damaged or replaced. They check
// what "status" says, that the copies go on, and that the last good backup restores. The tests of
// internal/storage/restic run the first "restic" in PATH, so you can try another version with them.
//
// # TestApp
//
// "make test-app" runs examples/orders on three nodes with separate networks and folders, in about 12 minutes. Clients
// send 25 requests a second through a load balancer that follows the health route and never retries. The steps are
// "update", "broken-update", "wrong-secret", "rollback", "scale", "drain", "drain-redis", "power-cut", "upgrade" and
// "restore". ONLY='scale|drain' runs the matching steps after the deployment. The nodes get the code only through
// "files", and the source is deleted before the rollback and the restore. A drain moves Redis with its volume. The
// restore starts from empty machines, a backup with files and an export of that volume. Requests may fail only while
// Redis's machine is off and during the restore, and no confirmed order may ever be lost. After each step the replicas
// must spread out and "status" must say "All right", without a command. The one exception is the warning about a
// rolled-back update, which the test clears with "reset". The test prints a table of durations, requests and failures,
// and keeps its logs in bin/test-app. The stores are in /var/tmp, which must not be a tmpfs. The test ignores the
// warnings node_saturated and disk_slow, which other programs on the machine can cause.
//
// "make test-app" then imports a Compose project with nginx, a web application, Redis and PostgreSQL, and runs its
// images on three such nodes, in about 3 minutes. ONLY=compose runs this part alone, and ONLY=compose/drain runs one
// step. The steps are "update", "network", "no-registry", "drain", "power-cut-web", "power-cut-db" and "delete". The
// images come from a local registry with a password. "network" checks name resolution, outgoing connections and "uses",
// and that a container neither reaches the machine's 127.0.0.1 nor counts as a local account of the API.
//
// ONLY=deploys runs a project whose migration refuses a newer schema, under a client that writes. Its steps are "good",
// "crash", "wrong-database", "kill", "power-cut" and "fixed". The bad deploys must be rolled back, and the site must
// then survive a killed web server and a lost node.
//
// ONLY=apply builds and deploys a project of busybox images with "apply compose.yaml", under a client that writes. Its
// steps are "unchanged", "code", "wrong-value", "refused" and "staging".
//
// ONLY=builds builds and deploys two trees at once with Docker and Compose 2 of Debian 13, which scripts/debian-docker.sh
// unpacks. Its steps are the image stores "classic" and "containerd".
//
// ONLY=recipes follows the guides with a Compose project and PostgreSQL, under a client that writes. Its steps are
// "read-secret", "leave", "password", "upgrade" and "total-loss". "leave" runs the exported data under Docker Compose, but
// uninstalls nothing. The upgrade uses the installed PostgreSQL with the paths of version 18.
//
// ONLY=etcd follows docs/guides/replicated-services.md with Debian's etcd, through a move, an update, a reboot of each
// machine and the loss of one. A client tries each member for 2 s. No confirmed write may be lost, and writes may pause for
// at most 10 s while two members are up. The test prints the pauses.
//
// The last part of "make test-app" is WordPress with php-fpm, nginx, MariaDB and a cron loop, and takes about 6
// minutes. ONLY=wordpress runs it alone, and ONLY=wordpress/drain runs one step. The project first runs under
// docker-compose, in a Docker of its own, and gets a post and an upload. The test then follows the import reference to
// import it unedited, with its data. The steps are "update", "scale", "drain", which drains each node in turn, "cron"
// and "restore". Readers fetch the post and the upload four times a second, from each node in turn, even if it is
// drained. Until a machine is lost, a request may fail only if it was in progress when MariaDB stopped, and only with
// an error from WordPress itself. The step "restore" backs up both volumes, also into a restic repository that the test
// serves. It destroys the database's machine, and restores the database with one command. Then it destroys the other
// machines, and restores the site into a new cluster from the project, its images and the repository's password. The
// first run takes a few minutes longer, because scripts/wordpress-roots.sh builds the images' root file systems from
// Debian's packages. It keeps them in bin/wordpress.
//
// # Benchmarks
//
// "make bench ROW=compose" runs TestBenchCompose, which times deploys of testdata/notes beside Docker Compose.
package daemontest
