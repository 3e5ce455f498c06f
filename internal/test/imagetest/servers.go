package imagetest

import (
	"embed"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/wire/layout"
)

// The ids of the users and groups that the servers run as. They are those of the official images.
const (
	NginxID    = 101
	RedisID    = 999
	PostgresID = 999
)

const (
	basePasswd = "root:x:0:0:root:/root:/bin/bash\nnobody:x:65534:65534:nobody:/nonexistent:/bin/false\n"
	baseGroup  = "root:x:0:\nnogroup:x:65534:\n"
)

//go:embed files
var embedded embed.FS

// embeddedFile returns a File with the content of a file in the folder "files".
func embeddedFile(t testing.TB, path, name string) File {
	t.Helper()
	data, err := embedded.ReadFile("files/" + name)
	check(t, err)
	return File{Path: path, Data: string(data)}
}

// userFiles returns /etc/passwd and /etc/group with one more user and group.
func userFiles(name string, id int, home string) []File {
	return []File{
		{Path: "/etc/passwd", Data: basePasswd + fmt.Sprintf("%s:x:%d:%[2]d::%s:/bin/sh\n", name, id, home)},
		{Path: "/etc/group", Data: baseGroup + fmt.Sprintf("%s:x:%d:\n", name, id)},
	}
}

// debianWith returns an image of two layers: a small Debian that all such images share, and the given files.
func debianWith(t testing.TB, added machineFiles, isZstd bool) Image {
	t.Helper()
	base := collectPackages(t, []string{"libc6"}, []string{"libc-bin", "bash", "dash", "coreutils", "findutils", "grep", "sed", "hostname"})
	for _, path := range []string{"/bin/sh", "/usr/bin/setpriv"} {
		_, err := base.addPathAndTarget(path)
		check(t, err)
	}
	files := append(base.sortedExcept(nil),
		File{Path: "/etc/"}, File{Path: "/etc/passwd", Data: basePasswd}, File{Path: "/etc/group", Data: baseGroup},
		File{Path: "/etc/nsswitch.conf", Data: "passwd: files\ngroup: files\nhosts: files dns\n"},
		File{Path: "/root/", Mode: 0o700}, File{Path: "/run/"}, File{Path: "/tmp/", Mode: 0o1777},
		File{Path: "/var/"}, File{Path: "/var/run", Link: "/run"}, File{Path: "/var/tmp/", Mode: 0o1777})
	return Image{
		layers: []layer{loadCachedLayer(t, files, false), loadCachedLayer(t, added.sortedExcept(base), isZstd)},
		config: layout.Config{Env: []string{"PATH=" + defaultPath}, Cmd: []string{"bash"}},
	}
}

// Debian returns an image with a small Debian and the given packages, without their files in /etc and /var.
func Debian(t testing.TB, packages ...string) Image {
	t.Helper()
	return debianWith(t, collectPackages(t, packages, nil), false)
}

// Nginx returns an image like the official nginx. It serves /usr/share/nginx/html on port 80, includes
// /etc/nginx/conf.d/*.conf, runs /docker-entrypoint.d/*.sh first, logs through links to /dev/stdout and /dev/stderr, and has
// curl. It starts only if a whiteout and an opaque folder in its last layer are applied.
func Nginx(t testing.TB) Image {
	t.Helper()
	const broken = "a later layer deletes this file"
	image := debianWith(t, collectPackages(t, []string{"nginx", "curl"}, nil), false)
	image = image.With(t, Options{Files: append(userFiles("nginx", NginxID, "/nonexistent"),
		embeddedFile(t, "/etc/nginx/nginx.conf", "nginx.conf"),
		File{Path: "/etc/nginx/mime.types", Data: "types {\n  text/html html;\n  text/css css;\n  text/plain txt;\n}\n"},
		File{Path: "/etc/nginx/conf.d/deleted.conf", Data: broken},
		File{Path: "/docker-entrypoint.d/deleted.sh", Data: "#!/bin/sh\necho " + broken + "; exit 1\n"},
		File{Path: "/usr/share/nginx/html/index.html", Data: "<h1>Welcome to nginx!</h1>\n"},
		File{Path: "/var/lib/nginx/"},
		File{Path: "/var/log/nginx/access.log", Link: "/dev/stdout"},
		File{Path: "/var/log/nginx/error.log", Link: "/dev/stderr"},
	)})
	return image.With(t, Options{
		Files: []File{
			{Path: "/docker-entrypoint.d/" + whiteoutPrefix + "deleted.sh"},
			embeddedFile(t, "/docker-entrypoint.sh", "nginx-entrypoint.sh"),
			{Path: "/etc/nginx/conf.d/"},
			{Path: "/etc/nginx/conf.d/" + opaqueMarker},
			{Path: "/etc/nginx/conf.d/default.conf", Data: "server {\n  listen 80;\n  root /usr/share/nginx/html;\n}\n"},
		},
		Config: layout.Config{
			Entrypoint: []string{"/docker-entrypoint.sh"}, Cmd: []string{"nginx", "-g", "daemon off;"},
			ExposedPorts: []string{"80/tcp"}, StopSignal: "SIGQUIT",
		},
	})
}

// Redis returns an image like the official redis. It starts as root, takes over the volume /data, and runs as the user redis
// on port 6379. It has redis-cli. One of its layers is compressed with zstd, so a Registry serves it in the OCI format.
func Redis(t testing.TB) Image {
	t.Helper()
	return debianWith(t, collectPackages(t, []string{"redis-server", "redis-tools"}, nil), true).With(t, Options{
		Files: append(userFiles("redis", RedisID, "/data"),
			File{Path: "/data/", UID: RedisID, GID: RedisID},
			embeddedFile(t, "/usr/local/bin/docker-entrypoint.sh", "redis-entrypoint.sh")),
		Config: layout.Config{
			Entrypoint: []string{"docker-entrypoint.sh"}, Cmd: []string{"redis-server"},
			WorkingDir: "/data", Volumes: []string{"/data"}, ExposedPorts: []string{"6379/tcp"},
		},
	})
}

// Postgres returns an image like the official postgres. It starts as root, takes over the volume /var/lib/postgresql/data,
// and runs as the user postgres on port 5432. The first start reads POSTGRES_USER, POSTGRES_PASSWORD, POSTGRES_DB, their
// variants with _FILE, POSTGRES_HOST_AUTH_METHOD, POSTGRES_INITDB_ARGS and /docker-entrypoint-initdb.d. It has psql and
// pg_isready. A Registry serves it in an index; see InIndex.
func Postgres(t testing.TB) Image {
	t.Helper()
	const data = "/var/lib/postgresql/data"
	files := collectPackages(t, []string{"postgresql-[1-9][0-9]", "postgresql-client-[1-9][0-9]", "tzdata"}, nil)
	servers, err := filepath.Glob("/usr/lib/postgresql/*/bin/postgres")
	check(t, err)
	return debianWith(t, files, false).InIndex().With(t, Options{
		Files: append(userFiles("postgres", PostgresID, "/var/lib/postgresql"),
			File{Path: "/docker-entrypoint-initdb.d/"},
			File{Path: "/etc/localtime", Link: "/usr/share/zoneinfo/Etc/UTC"},
			File{Path: "/run/postgresql/", Mode: 0o3777, UID: PostgresID, GID: PostgresID},
			File{Path: "/var/lib/postgresql/", Mode: 0o1777, UID: PostgresID, GID: PostgresID},
			File{Path: data + "/", Mode: 0o1777, UID: PostgresID, GID: PostgresID},
			embeddedFile(t, "/usr/local/bin/docker-entrypoint.sh", "postgres-entrypoint.sh")),
		Config: layout.Config{
			Entrypoint: []string{"docker-entrypoint.sh"}, Cmd: []string{"postgres"},
			Env:     []string{"PATH=" + defaultPath + ":" + filepath.Dir(slices.Max(servers)), "LANG=C.UTF-8", "PGDATA=" + data},
			Volumes: []string{data}, ExposedPorts: []string{"5432/tcp"}, StopSignal: "SIGINT",
		},
	})
}

// Python returns an image like the official python, with the commands python and python3. It also has gunicorn and the
// modules redis and psycopg2, so that Image.With can make a web application of it.
func Python(t testing.TB) Image {
	t.Helper()
	files := collectPackages(t,
		[]string{"python3-minimal", "gunicorn", "python3-redis", "python3-psycopg2"},
		[]string{
			"python3.*-minimal", "libpython3.*-minimal", "libpython3.*-stdlib", "python3-gunicorn", "python3-pkg-resources",
			"python3-async-timeout", "python3-deprecated", "python3-packaging", "python3-wrapt",
		})
	// Without compiled modules, each start of a container would take seconds. Packages create them when they are installed.
	for _, f := range files.sortedExcept(nil) {
		dir, name := filepath.Split(f.Path)
		module, isModule := strings.CutSuffix(name, ".py")
		if !isModule {
			continue
		}
		compiled, err := filepath.Glob(dir + "__pycache__/" + module + ".cpython-3??.pyc")
		check(t, err)
		for _, path := range compiled {
			_, err := files.addPath(path)
			check(t, err)
		}
	}
	return debianWith(t, files, false).With(t, Options{
		Files:  []File{{Path: "/usr/local/bin/python", Link: "../../bin/python3"}},
		Config: layout.Config{Cmd: []string{"python3"}, Env: []string{"LANG=C.UTF-8"}},
	})
}
