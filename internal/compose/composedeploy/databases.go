package composedeploy

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/compose/composedata"
	"github.com/selfware/selfware/tree"
)

// This file recognizes databases for warnings only. It knows more of them than composedata.IsDatabase, which decides
// conversions and refusals, and therefore cannot grow.

// databaseServer describes a common database. Its images have no registry and no tag. Both lists are separated by spaces.
type databaseServer struct {
	port             int
	images, programs string
}

var databaseServers = []databaseServer{
	{5432, "postgres postgresql postgis pgvector timescaledb timescaledb-ha paradedb pgbouncer", "postgres postmaster pgbouncer"},
	{3306, "mysql mariadb mysql-server percona percona-server percona-xtradb-cluster mariadb-galera", "mysqld mysqld_safe mariadbd mariadbd-safe"},
	{27017, "mongo mongodb mongodb-community-server percona-server-mongodb ferretdb", "mongod mongos"},
	{6379, "redis redis-stack redis-stack-server redismod valkey keydb dragonfly", "redis-server redis-stack-server valkey-server keydb-server dragonfly"},
	{11211, "memcached", "memcached"},
	{1433, "mssql/server mssql/rhel/server mssql-server-linux azure-sql-edge", "sqlservr"},
	{1521, "oracle-xe oracle-free database/express database/free database/enterprise", ""},
	{2379, "etcd", "etcd"},
	{2181, "zookeeper cp-zookeeper", ""},
	{26257, "cockroach", "cockroach"},
	{9042, "cassandra scylla", "cassandra scylla"},
	{8123, "clickhouse clickhouse-server", "clickhouse-server"},
	{5984, "couchdb", "couchdb"},
	{8091, "couchbase couchbase/server", "couchbase-server"},
	{8529, "arangodb", "arangod"},
	{28015, "rethinkdb", "rethinkdb"},
	{7687, "neo4j memgraph", "neo4j memgraph"},
	{8086, "influxdb", "influxd"},
	{9200, "elasticsearch opensearch", "elasticsearch opensearch"},
	{8983, "solr", "solr"},
	{6333, "qdrant", "qdrant"},
	{5672, "rabbitmq", "rabbitmq-server"},
}

// recognizeDatabase reports whether the image, the command or a data folder of a program is that of a database. usualPort is 0
// if only the folder is known.
func recognizeDatabase(p *tree.Program) (usualPort int, found bool) {
	c := containerOf(p)
	image := strings.TrimPrefix(c.Image, "docker-daemon:")
	for _, server := range databaseServers {
		if server.hasImage(image) || server.isStartedBy(p.Command()) {
			return server.port, true
		}
	}
	isDataFolder := func(folder string) bool { return composedata.IsDatabase("", folder) }
	return 0, composedata.IsDatabase(image, "") || isDatabase(p) || slices.ContainsFunc(c.Scratch, isDataFolder) ||
		slices.ContainsFunc(c.Mounts, func(m tree.Mount) bool { return m.Host != "" && !m.ReadOnly && isDataFolder(m.Path) })
}

func (s databaseServer) hasImage(image string) bool {
	image, _, _ = strings.Cut(image, "@")
	folder, name := path.Split(image)
	name, _, _ = strings.Cut(name, ":")
	return slices.ContainsFunc(strings.Fields(s.images), func(known string) bool { return strings.HasSuffix("/"+folder+name, "/"+known) })
}

var (
	// shellWord matches the words of a script, and the characters that separate its commands.
	shellWord = regexp.MustCompile(`[;&|\n]|[^;&|\s"']+`)
	// wordBeforeProgram matches the words after which a script usually names a program.
	wordBeforeProgram = regexp.MustCompile(`^([;&|\n]|exec|env|--|-[a-z]*c|\w+=.*|.*entrypoint\.sh)$`)
)

// isStartedBy reports whether a command, or a script in it, runs one of the server's programs.
func (s databaseServer) isStartedBy(command []string) bool {
	words := shellWord.FindAllString(strings.Join(command, " "), -1)
	for i, word := range words {
		if !slices.Contains(strings.Fields(s.programs), path.Base(word)) {
			continue
		}
		// An argument such as "postgres" is more often a user or a host, and "/run/mysqld" is a folder.
		mayBeArgument := slices.Contains(strings.Fields(s.images), word) || strings.Contains(word, "/") && !strings.Contains(word, "bin/")
		if !mayBeArgument || i == 0 || wordBeforeProgram.MatchString(words[i-1]) {
			return true
		}
	}
	return false
}

var (
	loopbackAddress = regexp.MustCompile(`\b(127\.0\.0\.1|localhost)\b`)
	// listenVariable matches the names of the variables that usually say where a server listens.
	listenVariable = regexp.MustCompile(`(?i)bind|listen|network.host|ip_?address`)
)

// mayListenOnlyOnLoopback reports whether a program has the loopback address in its command, or in a variable about listening.
func mayListenOnlyOnLoopback(p *tree.Program) bool {
	for name, value := range p.Env {
		if listenVariable.MatchString(name) && loopbackAddress.MatchString(value) {
			return true
		}
	}
	return slices.ContainsFunc(p.Command(), loopbackAddress.MatchString)
}
