package wellknown

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/selfware/selfware/tree"
)

// This file recognizes databases and caches, so that their ports stay closed. It knows more of them than IsDatabase, which
// decides what happens to stored files, and therefore cannot grow.

// databaseServer describes a common database or cache. Its images have no registry and no tag. Both lists are separated by
// spaces, and begin with the usual name.
type databaseServer struct {
	port             int
	images, programs string
}

var databaseServers = []databaseServer{
	{5432, "postgres postgresql postgis pgvector pgvecto-rs pgautoupgrade timescaledb timescaledb-ha paradedb citus", "postgres postmaster"},
	{6432, "pgbouncer pgcat", "pgbouncer"},
	{3306, "mysql mariadb mysql-server percona percona-server percona-xtradb-cluster mariadb-galera", "mysqld mysqld_safe mariadbd mariadbd-safe"},
	{27017, "mongo mongodb mongodb-community-server mongodb-enterprise-server mongodb-atlas-local percona-server-mongodb ferretdb", "mongod mongos"},
	{6379, "redis redis-stack redis-stack-server redis-cluster redismod valkey valkey-bundle keydb dragonfly garnet",
		"redis-server redis-stack-server valkey-server keydb-server dragonfly"},
	{26379, "redis-sentinel valkey-sentinel", "redis-sentinel valkey-sentinel"},
	{11211, "memcached", "memcached"},
	{1433, "mssql/server mssql/rhel/server mssql-server-linux azure-sql-edge", "sqlservr"},
	{1521, "oracle-xe oracle-free database/express database/free database/enterprise", ""},
	{3050, "firebird", ""},
	{2379, "etcd", "etcd"},
	{2181, "zookeeper cp-zookeeper", ""},
	{26257, "cockroach", "cockroach"},
	{5433, "yugabyte", "yugabyted"},
	{9042, "cassandra scylla", "cassandra scylla"},
	{8123, "clickhouse clickhouse-server", "clickhouse-server"},
	{5984, "couchdb", "couchdb"},
	{8091, "couchbase couchbase/server", "couchbase-server"},
	{8529, "arangodb", "arangod"},
	{28015, "rethinkdb", "rethinkdb"},
	{8000, "surrealdb", ""},
	{8000, "dynamodb-local", ""},
	{7687, "neo4j memgraph", "neo4j memgraph"},
	{8086, "influxdb", "influxd"},
	{8812, "questdb", ""},
	{9200, "elasticsearch elasticsearch-oss opensearch", "elasticsearch opensearch"},
	{8983, "solr", "solr"},
	{7700, "meilisearch", "meilisearch"},
	{8108, "typesense", "typesense-server"},
	{6333, "qdrant", "qdrant"},
	{19530, "milvus", ""},
	{8080, "weaviate", ""},
	{8000, "chromadb/chroma chroma-core/chroma", ""},
}

// IsServerImage reports whether an image is a database or a cache.
func IsServerImage(image string) bool {
	return slices.ContainsFunc(databaseServers, func(s databaseServer) bool { return s.hasImage(image) })
}

// StartsServer reports whether a command, or a script in it, runs a database or a cache.
func StartsServer(command []string) bool {
	return slices.ContainsFunc(databaseServers, func(s databaseServer) bool { return s.isStartedBy(command) })
}

// IsServerPort reports whether a TCP port is the usual port of a database or a cache. Web servers use ports such as 8123 too,
// so those count only if names mentions the server.
func IsServerPort(port int, names string) bool {
	return slices.ContainsFunc(databaseServers, func(s databaseServer) bool {
		name, _, _ := strings.Cut(s.images, " ")
		mayBeWebPort := s.port >= 8000 && s.port < 9000
		return port == s.port && (!mayBeWebPort || strings.Contains(names, name))
	})
}

// IsServer reports whether a program is a database or a cache.
func IsServer(p *tree.Program) bool {
	_, found := recognizeDatabase(p)
	return found
}

// IsServerOpenOnMachine reports whether a program is a database in a container that has the network of its machine, and whose
// port the node does not close.
func IsServerOpenOnMachine(p *tree.Program) bool {
	if p.Container == nil || !p.Container.HostNetwork || mayListenOnlyOnLoopback(p) {
		return false
	}
	usualPort, found := recognizeDatabase(p)
	isDeclared := usualPort != 0 && slices.ContainsFunc(p.Ports, func(port tree.Port) bool { return port.Listen == usualPort })
	return found && !isDeclared
}

// HasDatabaseVolume reports whether a program is a common database with a volume.
func HasDatabaseVolume(p *tree.Program) bool {
	image := cmp.Or(p.Container, &tree.Container{}).Image
	return slices.ContainsFunc(p.Volumes, func(v tree.Volume) bool { return !v.ReadOnly && IsDatabase(image, v.Path) })
}

// recognizeDatabase reports whether the image, the command or a data folder of a program belongs to a database. usualPort is 0
// if only the folder is known.
func recognizeDatabase(p *tree.Program) (usualPort int, found bool) {
	c := cmp.Or(p.Container, &tree.Container{})
	image := strings.TrimPrefix(c.Image, "docker-daemon:")
	for _, server := range databaseServers {
		if server.hasImage(image) || server.isStartedBy(p.Command()) {
			return server.port, true
		}
	}
	isDataFolder := func(folder string) bool { return IsDatabase("", folder) }
	return 0, IsDatabase(image, "") || HasDatabaseVolume(p) || slices.ContainsFunc(c.Scratch, isDataFolder) ||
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
