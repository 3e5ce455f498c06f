// Package daemontest runs Debian's daemons on a real node, from tree files that "selfware-node
// import" has made and nobody has edited. Each must come up, answer, reload if it can, and stop
// within its grace with nothing left.
//
// "make test-daemons" installs them and runs the tests, as root. They have namespaces of their own
// for network, mounts, processes and IPC, so the daemons use their usual ports and paths, and those
// of the machine stay untouched.
//
// "make test-ports" runs the tests named TestPorts… in the same way. They apply the files of
// examples/front and examples/data to three nodes, each in a network namespace of its own. They also
// move PostgreSQL with its volume while nodes are killed, and test the backups and migrations of
// examples/postgres and examples/backup.
//
// "make test-backups" runs TestBackups on three such nodes. It backs up PostgreSQL, MariaDB and SQLite while
// clients write and nodes are killed, and checks each backup with the database itself.
//
// "make test-app" runs TestApp on three such nodes. It takes the application in examples/orders through
// updates, drains, a power cut, an upgrade and a restore, while clients send requests all the time. The nodes get
// the code only through the cluster, and Redis keeps its data in a volume. It also runs TestAppFromCompose,
// which imports testdata/shop and runs its container images in the same way, and TestAppWordPress, which
// runs testdata/blog under docker-compose and then brings it into the cluster with its data. Finally it
// restores that site from its backups. TestAppDeploys deploys good and bad releases of testdata/desk, each
// with a migration.
//
// "make bench ROW=compose" runs TestBenchCompose, which times deploys of testdata/notes beside Docker Compose.
package daemontest
