package daemontest

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"
	"syscall"
	"time"
)

// This file describes the databases of TestBackups. In each, a trigger books every written number on one of many accounts,
// so pages all over a table change in place, and a torn transaction shows as a wrong balance.

// engine is a database system. Its scripts find the data in $VOLUME_DATA, and the server at $PORT.
type engine struct {
	name, user string
	port       int
	// create makes an empty database, unless there is one. serve runs the server until it receives stopSignal.
	create, serve string
	stopSignal    syscall.Signal
	// query is a command that takes SQL as its last argument, and prints only the values of the rows.
	query, schema string
	// shrink has statements that remove what the test does not need, which makes each backup quicker.
	shrink []string
	// check is the database's own check. It prints nothing if the data is intact.
	check string
	// checkStopped is a further check of the files of a server that has shut down. It may be "".
	checkStopped string
	client       database
	// usesRepository makes each run also store its copy with restic.
	usesRepository bool
}

const (
	accountCount = 5000
	// countWrongBalances prints the number of accounts, and how many of them differ from the sum of their bookings.
	countWrongBalances = `select count(*), sum(case when balance = coalesce(booked, 0) then 0 else 1 end)
		from accounts left join (select n * 7919 % 5000 as id, sum(n) as booked from written group by 1) sums using (id)`
	createTables = `create table written (n bigint primary key);
		create table accounts (id int primary key, balance bigint, filler varchar(255)); create index by_balance on accounts (balance);`
	bookNumber = "update accounts set balance = balance + new.n where id = new.n * 7919 % 5000"

	writePause    = 100 * time.Millisecond
	postgresTools = "/usr/lib/postgresql/15/bin/"
	mariadbSizes  = "--innodb-log-file-size=4M --innodb-buffer-pool-size=8M --innodb-data-file-path=ibdata1:6M:autoextend " +
		"--innodb-temp-data-file-path=ibtmp1:3M:autoextend"
	sqliteServer = "/srv/sqlite/server.py"
)

func insertNumber(n int64) string { return fmt.Sprintf("insert into written values (%d)", n) }

// The servers have small caches and logs, so that they keep writing to their tables' files.
var engines = []engine{
	{
		name: "postgres", user: "postgres", port: 5432, stopSignal: syscall.SIGINT,
		// See bankTree for why the pid file is removed.
		create: `cd $VOLUME_DATA; rm -f postmaster.pid; test -f PG_VERSION || ` + postgresTools + `initdb --auth trust --data-checksums --wal-segsize 1 .`,
		serve:  postgresTools + `postgres -D $VOLUME_DATA -h 127.0.0.1 -p $PORT -k "" -c shared_buffers=1MB -c min_wal_size=2MB -c max_wal_size=4MB`,
		query:  "psql -h 127.0.0.1 -p $PORT -U postgres -AtF ' ' -c",
		schema: createTables + `create user writer superuser; create extension amcheck;
			insert into accounts select id, 0, repeat(md5(id::text), 7) from generate_series(0, 4999) id;
			create function book() returns trigger language plpgsql as 'begin ` + bookNumber + `; return new; end';
			create trigger book after insert on written for each row execute function book()`,
		shrink:       []string{"update pg_database set datistemplate = false", "drop database template0", "drop database template1"},
		check:        postgresTools + "pg_amcheck -h 127.0.0.1 -p $PORT -U postgres --heapallindexed postgres",
		checkStopped: postgresTools + "pg_checksums --check $VOLUME_DATA",
		client:       database{address: postgres.address, greeting: postgres.greeting, write: postgres.write, answer: postgres.answer, pause: writePause},
	},
	{
		name: "mariadb", user: "mysql", port: 3306, stopSignal: syscall.SIGTERM,
		create: `test -d $VOLUME_DATA/mysql || mariadb-install-db --no-defaults --datadir=$VOLUME_DATA ` + mariadbSizes,
		serve: `/usr/sbin/mariadbd --no-defaults --datadir=$VOLUME_DATA --bind-address=127.0.0.1 --port=$PORT --socket=/dev/shm/mariadb.sock ` +
			`--skip-grant-tables --skip-name-resolve --innodb-max-dirty-pages-pct=0.1 ` + mariadbSizes,
		query:  "mariadb --no-defaults -h 127.0.0.1 -P $PORT -NB test -e",
		schema: createTables + "insert into accounts select seq, 0, repeat(md5(seq), 7) from seq_0_to_4999; create trigger book after insert on written for each row " + bookNumber,
		shrink: []string{"drop database sys"},
		check:  "mariadb-check --no-defaults -h 127.0.0.1 -P $PORT --all-databases --extended --silent",
		client: database{
			address: "127.0.0.1:3306", greeting: mariadbLogin, answer: readMariaDBAnswer, pause: writePause,
			write: func(n int64) string { return formatMariaDBPacket(0, "\x03"+insertNumber(n)) },
		},
	},
	{
		name: "sqlite", user: "nobody", port: 7000, stopSignal: syscall.SIGTERM, usesRepository: true,
		create: "true", serve: "/usr/bin/python3 " + sqliteServer,
		query: sqliteShell + " -separator ' ' $VOLUME_DATA/bank.db",
		schema: createTables + `with recursive ids(id) as (select 0 union all select id + 1 from ids where id < 4999)
			insert into accounts select id, 0, hex(randomblob(112)) from ids;
			create trigger book after insert on written begin ` + bookNumber + "; end",
		check: sqliteShell + " $VOLUME_DATA/bank.db 'pragma integrity_check' | sed '/^ok$/d'",
		client: database{
			address: "127.0.0.1:7000", greeting: "select 1\n", pause: writePause,
			write: func(n int64) string { return insertNumber(n) + "\n" },
			answer: func(r *bufio.Reader) error {
				_, err := r.ReadString('\n') // after an error, the server closes the connection instead
				return err
			},
		},
	},
}

// sqliteShell opens the database from outside its child, where no backup can freeze it. So it must not checkpoint the log.
const sqliteShell = "sqlite3 -cmd '.output /dev/null' -cmd '.dbconfig no_ckpt_on_close on' -cmd '.output' -cmd '.timeout 60000'"

// mariadbLogin asks for protocol 4.1 and the database test, as the user root without a password.
var mariadbLogin = formatMariaDBPacket(1, "\x09\x82\x00\x00"+"\x00\x00\x00\x01"+"\x21"+string(make([]byte, 23))+"root\x00"+"\x00"+"test\x00")

func formatMariaDBPacket(sequence uint32, body string) string {
	return string(binary.LittleEndian.AppendUint32(nil, sequence<<24|uint32(len(body)))) + body
}

// readMariaDBAnswer reads packets until one says OK. It skips the server's greeting.
func readMariaDBAnswer(r *bufio.Reader) error {
	const ok, greeting = 0, 10
	for {
		var head [4]byte
		if _, err := io.ReadFull(r, head[:]); err != nil {
			return err
		}
		body := make([]byte, max(1, binary.LittleEndian.Uint32(head[:])&0xffffff))
		switch _, err := io.ReadFull(r, body); {
		case err != nil || body[0] == ok:
			return err
		case body[0] != greeting:
			return fmt.Errorf("MariaDB says %q", body)
		}
	}
}
