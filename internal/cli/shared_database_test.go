package cli

import (
	"strings"
	"testing"
)

func TestTreeFileMayNotRunADatabaseTwiceOnItsData(t *testing.T) {
	t.Parallel()
	const data = "volumes: {pg: {path: /var/lib/postgresql/data, shared: true}}"
	for children, isRefused := range map[string]bool{
		"{id: db, image: 'postgres:17', replicas: 2, " + data + "}":                                                     true,
		"{id: db, image: 'own-db:1', replicas: 1, " + data + "}":                                                        true,
		"{id: db, image: 'postgres:17', " + data + "}, {id: b, image: 'postgres:17', " + data + "}":                     true,
		"{id: db, image: 'redis:7', replicas: 2, volumes: {a: {path: /data, shared: true}}}":                            true,
		"{id: db, image: 'bitnami/mariadb', replicas: 2, volumes: {a: {path: /bitnami, shared: true}}}":                 true,
		"{id: db, image: 'postgres:17', replicas: 2, env: {PGDATA: /pg/data}, volumes: {a: {path: /pg, shared: true}}}": true,

		"{id: db, image: 'postgres:17', " + data + "}, {id: b, image: 'postgres:17', run: ./dump, " + data + "}":                      false,
		"{id: db, image: 'postgres:17', replicas: 2, volumes: {pg: /var/lib/postgresql/data, wal: {path: /wal, shared: true}}}":       false,
		"{id: db, image: 'postgres:17', replicas: 2, volumes: {pg: {path: /var/lib/postgresql/data, shared: true, read_only: true}}}": false,
		"{id: web, image: 'wordpress', replicas: 2, volumes: {a: {path: /var/www/html, shared: true}}}":                               false,
	} {
		r := runBinary(t, t.TempDir(), "name: shop\nchildren: ["+children+"]", "validate", "-")
		if (r.code != 0) != isRefused || strings.Contains(r.err, "corrupts a database") != isRefused {
			t.Errorf("%s: %+v", children, r)
		}
	}
}
