package importer

import (
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/tree"
)

func listPublishedNumbers(s tree.Spec) (numbers []int) {
	s.EachProgram(func(_ string, p *tree.Program) {
		for _, port := range p.Ports {
			if port.Publish != 0 {
				numbers = append(numbers, port.Publish)
			}
		}
	})
	return numbers
}

func TestPortOfADatabaseStaysInsideTheCluster(t *testing.T) {
	dir := writeProject(t, map[string]string{
		"db/Dockerfile":  "FROM golang AS tools\nfrom --platform=linux/amd64 clickhouse/clickhouse-server:24 as base\nFROM base\n",
		"app/Dockerfile": "FROM postgres:16 AS tools\nFROM python:3\nCOPY --from=tools /usr/bin/pg_dump /bin\n",
	})
	for keys, want := range map[string][]int{
		"image: 'postgres:16', ports: ['5432:5432']":                                 nil,
		"image: 'registry.test:5000/bitnami/redis:7', ports: ['16400:6400']":         nil,
		"image: 'mariadb@sha256:" + strings.Repeat("a", 64) + "', ports: ['1:3307']": nil,
		"image: 'mcr.microsoft.com/mssql/server:2022-latest', ports: ['1434:1434']":  nil,
		"image: clickhouse/clickhouse-server, ports: ['8123:8123', '9000:9000']":     nil,
		"image: memcached, ports: ['11211:11211/udp']":                               nil,
		"image: amazon/dynamodb-local, ports: ['8000:8000']":                         nil,
		"image: mongo, ports: [{target: 27017, published: 27018}]":                   nil,
		"image: valkey/valkey, ports: ['${SHOP_NONE:-}:6379:6379']":                  nil,
		"image: own, ports: ['15432:5432', '80:8000']":                               {80},
		"image: own, ports: ['27017-27018:27017-27018']":                             nil,
		"build: db, ports: ['8123:8123']":                                            nil,
		"build: {dockerfile_inline: FROM couchdb}, ports: ['1:1']":                   nil,
		"image: own, volumes: ['d:/var/lib/mysql'], ports: ['3307:3307', '81:80']":   {81},
		"image: acme/our-clickhouse, ports: ['8123:8123']":                           nil,
		"image: own, volumes: ['d:/data/db'], ports: ['4000:4000']":                  {4000},
		"image: own, command: 'nice redis-server --port 6400', ports: ['6400:6400']": nil,
		"image: own, command: [sh, -c, 'redis-server & node .'], ports: ['80:3000']": {80},
		"image: own, command: 'app --user postgres', ports: ['4000:4000']":           {4000},
		"image: own, volumes: ['d:/var/lib/mysql:ro'], ports: ['4000:4000']":         {4000},
		"image: postgres, ports: ['0.0.0.0:5432:5432']":                              {5432},
		"image: postgres, ports: ['[::]:5432:5432']":                                 {5432},
		"image: postgres, ports: [{target: 5432, published: 5433, host_ip: '::'}]":   {5433},
		"image: postgres, ports: ['5432:5432', '0.0.0.0:5432:5432', '5433:5432']":    {5432},
		"image: postgres, ports: ['127.0.0.1:5432:5432', '5432:5432']":               nil,
		"image: mongo, ports: ['0.0.0.0:27017:27017', '27017-27018:27017-27018']":    {27017},
		"image: nginx, ports: ['8080:80']":                                           {8080},
		"image: own, ports: ['5432:80']":                                             {5432},
		"build: app, ports: ['4000:4000']":                                           {4000},
		"image: 'rabbitmq:management', ports: ['5672:5672', '15672:15672']":          {5672, 15672},
		"image: own, command: rabbitmq-server, ports: ['5672:5672']":                 {5672},
		"image: eclipse-mosquitto, ports: ['1883:1883']":                             {1883},
		"image: mongo-express, ports: ['8081:8081']":                                 {8081},
		"image: homeassistant/home-assistant, ports: ['8123:8123']":                  {8123},
		"image: game, ports: ['27016-27017:27016-27017', '27017:27017/udp']":         {27016, 27017, 27017},
	} {
		file, text := filepath.Join(dir, "compose.yaml"), "name: shop\nservices: {a: {"+keys+"}}"
		_, fromImport := imported(t, file, text, Options{})
		p, err := ConvertProject(file, []byte(text), composedeploy.Options{})
		must(t, err)
		for _, s := range []tree.Spec{fromImport, p.Tree} {
			if got := listPublishedNumbers(s); !slices.Equal(slices.Sorted(slices.Values(got)), want) {
				t.Errorf("%s publishes %v, want %v", keys, got, want)
			}
		}
	}
}

func TestDeploySaysOnceThatThePortOfADatabaseCloses(t *testing.T) {
	file := filepath.Join(t.TempDir(), "compose.yaml")
	convert := func(entry string, running tree.Spec) (*composedeploy.Project, string) {
		text := "name: shop\nservices: {db: {image: redis, ports: ['" + entry + "']}}"
		p, err := ConvertProject(file, []byte(text), composedeploy.Options{FetchRunning: func(string) (tree.Spec, error) { return running, nil }})
		must(t, err)
		risks := composedeploy.ListRisks(composedeploy.Comparison{Running: running, Next: p.Tree, Services: p.Services})
		return p, fmt.Sprint(p.Warnings, risks)
	}
	const advice = "`0.0.0.0:16379:6379`"
	open, said := convert(strings.Trim(advice, "`"), tree.Spec{})
	if said != "[] []" {
		t.Errorf("an entry with an address gives %s", said)
	}
	if _, said := convert("16379:6379", tree.Spec{}); !strings.Contains(said, advice) {
		t.Errorf("the first deploy gives %s", said)
	}
	closed, said := convert("16379:6379", open.Tree)
	if !strings.Contains(said, "port 16379 of db is no longer published; to avoid that, write "+advice) {
		t.Errorf("the deploy that closes the port gives %s", said)
	}
	if _, said := convert("16379:6379", closed.Tree); said != "[] []" {
		t.Errorf("the next deploy gives %s", said)
	}
	port := &open.Tree.Children[0].Program.Ports[0]
	port.At, port.Publish = port.Publish, 0
	if !reflect.DeepEqual(open.Tree, closed.Tree) {
		t.Errorf("more than the port has changed from\n%sto\n%s", open.Text, closed.Text)
	}
}

func TestExtensionDecidesAboutThePortOfADatabase(t *testing.T) {
	for keys, want := range map[string]int{"url: 'https://db.test'": 0, "ports: {app: {listen: 5984, publish: 5984}}": 5984} {
		p := mustConvertFlat(t, writeFlatProject(t), "image: couchdb, ports: ['5984:5984'], x-selfware: {"+keys+"}")
		if port := p.Tree.Children[0].Program.Ports[0]; port.Publish != want || port.At != 0 || p.Warnings != nil {
			t.Errorf("%s gives %q and\n%s", keys, p.Warnings, p.Text)
		}
	}
}

func TestDatabaseRunsOnceAndStopsFirst(t *testing.T) {
	file := filepath.Join(t.TempDir(), "compose.yaml")
	convert := func(keys string, running tree.Spec) tree.Spec {
		text := "name: shop\nservices: {a: {" + keys + "}}"
		p, err := ConvertProject(file, []byte(text), composedeploy.Options{FetchRunning: func(string) (tree.Spec, error) { return running, nil }})
		must(t, err)
		return p.Tree
	}
	describe := func(s tree.Spec) string {
		if c := s.Children[0]; c.Update != nil && c.Update.Order != "" {
			return fmt.Sprint(c.Replicas, " ", c.Update.Order)
		}
		return fmt.Sprint(s.Children[0].Replicas)
	}
	const cache, open = "image: memcached, ports: ['11211:11211']", "image: memcached, ports: ['0.0.0.0:11211:11211']"
	for keys, want := range map[string]string{
		cache: "0",
		open:  "0",
		"image: memcached, ports: ['127.0.0.1:11211:11211']":                         "0",
		"image: redis, command: [redis-server, --save, ''], ports: ['6379:6379']":    "0",
		"image: own, ports: ['16379:6379']":                                          "0",
		"image: own, command: [sh, -c, 'redis-server & node .'], ports: ['80:3000']": "0",
		"build: {dockerfile_inline: FROM valkey/valkey}, ports: ['1:1']":             "0",
		"image: couchdb, expose: [5984], x-selfware: {url: 'https://db.test'}":       "0",
		cache + ", deploy: {replicas: 1}":                                            "0",
		cache + ", x-selfware: {update: {deadline: 1h}}":                             "0",
		cache + ", x-selfware: {update: {min_ready: 1s}}":                            "1 stop_first",
		cache + ", x-selfware: {spread: strict}":                                     "1 stop_first",
		cache + ", x-selfware: {rebalance: false}":                                   "1 stop_first",
		cache + ", x-selfware: {update: {order: start_first}}":                       "1 start_first",
		cache + ", deploy: {update_config: {order: start-first}}":                    "1 start_first",
		cache + ", deploy: {replicas: 2}":                                            "2",
		"image: nginx, ports: ['80:80']":                                             "1",
	} {
		if got := describe(convert(keys, tree.Spec{})); got != want {
			t.Errorf("%s has the replicas and the order %q, want %q", keys, got, want)
		}
	}

	// A cache that runs as one replica keeps its path and its process, which has all its data.
	running := convert(open+", x-selfware: {replicas: 1}", tree.Spec{})
	for range 2 {
		next := convert(open, running)
		if got := describe(next); got != "1 stop_first" || !reflect.DeepEqual(next.Children[0].Program, running.Children[0].Program) {
			t.Errorf("the running replica gets %q, or another program", got)
		}
		running = next
	}
}

func TestImportAdvisesNoSecondProcessOfADatabase(t *testing.T) {
	for image, want := range map[string]bool{"redis": false, "nginx": true} {
		text := "name: shop\nservices: {a: {image: " + image + ", ports: ['0.0.0.0:81:81']}}"
		if got, _ := imported(t, filepath.Join(t.TempDir(), "compose.yaml"), text, Options{}); strings.Contains(got, "replicas") != want {
			t.Errorf("%s gives\n%s", image, got)
		}
	}
}
