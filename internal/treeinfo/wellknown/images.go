package wellknown

import (
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// import cannot look into an image, but apply refuses a child that has nothing at a VOLUME of its image. So this file
// lists the VOLUMEs of common images.

// knownImages has the names of images, without registry, owner and tag, and their VOLUMEs. Both are separated by spaces.
var knownImages = []struct{ names, volumes string }{
	{"mysql mariadb mysql-server percona-server", "/var/lib/mysql"},
	{"mongo", "/data/db /data/configdb"},
	{"redis redismod valkey keydb dragonfly minio gitea forgejo minecraft-server portainer-ce", "/data"},
	{"rabbitmq", "/var/lib/rabbitmq"},
	{"cassandra", "/var/lib/cassandra"},
	{"clickhouse clickhouse-server", "/var/lib/clickhouse"},
	{"couchdb", "/opt/couchdb/data"},
	{"neo4j", "/data /logs"},
	{"zookeeper", "/data /datalog /logs"},
	{"redpanda", "/var/lib/redpanda/data"},
	{"eclipse-mosquitto", "/mosquitto/data /mosquitto/log"},
	{"prometheus", "/prometheus"},
	{"alertmanager", "/alertmanager"},
	{"pgadmin4", "/var/lib/pgadmin"},
	{"registry", "/var/lib/registry"},
	{"wordpress nextcloud joomla matomo", "/var/www/html"},
	{"ghost", "/var/lib/ghost/content"},
}

// The VOLUME of PostgreSQL's images, before version 18 and since then.
const (
	OldPostgresVolume = "/var/lib/postgresql/data"
	NewPostgresVolume = "/var/lib/postgresql"
)

// ImageVolumes returns the VOLUMEs of an image, or nil if the image is not known. A tag without a version stands for
// the newest version.
func ImageVolumes(image string) []string {
	owner, name, tag := splitImageName(image)
	switch {
	case strings.HasPrefix(owner, "bitnami"): // these images have the usual names, but other folders
		return nil
	case owner == "linuxserver":
		return []string{"/config"}
	case slices.Contains([]string{"postgres", "postgis", "pgvector", "timescaledb"}, name):
		if version := majorVersion(tag); version > 0 && version < 18 {
			return []string{OldPostgresVolume}
		}
		return []string{NewPostgresVolume}
	case name == "influxdb" && majorVersion(tag) == 1:
		return []string{"/var/lib/influxdb"}
	case name == "influxdb" && majorVersion(tag) == 2:
		return []string{"/var/lib/influxdb2", "/etc/influxdb2"}
	case (name == "gitea" || name == "forgejo") && strings.HasSuffix(tag, "rootless"):
		return []string{"/var/lib/gitea", "/etc/gitea"}
	}
	for _, known := range knownImages {
		if slices.Contains(strings.Fields(known.names), name) {
			return strings.Fields(known.volumes)
		}
	}
	return nil
}

// The names of the images of common databases, and the folders in which their own images keep the data. Both are separated by spaces.
const (
	databaseImages = "postgres postgresql postgis pgvector timescaledb mysql mariadb mysql-server percona-server mongo mongodb " +
		"redis valkey keydb dragonfly rabbitmq cassandra clickhouse clickhouse-server couchdb neo4j influxdb elasticsearch opensearch"
	databaseFolders = "/var/lib/postgresql /var/lib/mysql /data/db"
)

// IsDatabase reports whether a volume at folder seems to have the files of a database server. It checks the folder too,
// because an image that a user has built from a known image has another name.
func IsDatabase(image, folder string) bool {
	_, name, _ := splitImageName(image)
	return slices.Contains(strings.Fields(databaseImages), name) ||
		slices.ContainsFunc(strings.Fields(databaseFolders), func(known string) bool { return strings.HasPrefix(folder+"/", known+"/") })
}

func splitImageName(image string) (owner, name, tag string) {
	image, _, _ = strings.Cut(image, "@")
	name, tag, _ = strings.Cut(path.Base(image), ":")
	return path.Base(path.Dir(image)), name, tag
}

// majorVersion returns 16 for tags such as 16.4-alpine and 2.17-pg16, and 0 for a tag without a version.
func majorVersion(tag string) int {
	m := regexp.MustCompile(`^(?:.*\bpg)?(\d+)`).FindStringSubmatch(tag)
	if m == nil {
		return 0
	}
	version, _ := strconv.Atoi(m[1]) // a number that is too large gives the largest int
	return version
}
