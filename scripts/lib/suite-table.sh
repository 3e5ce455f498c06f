# The table of test suites, in the order in which "make test-all" runs them. A script that reads it first defines the
# function "suite". Each row has:
#
#   suite NAME MINUTES PACKAGES PATHS [COMMAND...]
#
# MINUTES is the usual time of the suite by itself on two cores. PACKAGES are Debian's; scripts/test-deps.sh installs them.
# PATHS are git's patterns for the files that the suite covers. The command is "make NAME" unless the row has another.

containers='runc busybox-static iproute2 tini wireguard-go'
docker='docker.io docker-compose'
erlang='erlang-base erlang-src'
orders='postgresql redis-server gunicorn python3-redis python3-psycopg2'
everyday="$containers restic nftables iptables ${SELFWARE_TEST_ALL:+tcsh fish zsh}"
# Only the released versions in internal/test/compat use passt.
tools="$everyday $docker $erlang gcc libc6-dev git curl jq procps python3 systemd strace redis-server nginx-light knot php-fpm
	docker-registry xfsprogs e2fsprogs bzip2 xz-utils zstd debootstrap passt ${SELFWARE_TEST_ALL:+ufw firewalld dbus-daemon}"
# Debian has user-mode-linux for x86 only.
uml=$([ "$(uname -m)" != x86_64 ] || echo user-mode-linux)

code=':!docs :(exclude,glob)*.md :!examples/README.md'
# A suite's own row always counts, so a change to the rest of this table or to the groups of CI need not repeat the suite.
not_runners=':!scripts/test*.sh :!scripts/lib/suite*.sh :!scripts/lib/packages.sh :!scripts/lib/searches.sh'
scripts="scripts $not_runners"
core='tree supervisor'
cluster="$core placement fsm cluster gossip link agent node internal/test/lab"
processes='keeper runner internal/process'
commands='cmd api view internal/operator'
images='internal/container internal/shipping internal/test/imagetest'
importer='cmd/selfware-node/importer internal/compose internal/treefile spec'

suite test 4 "$everyday" .
suite test-ci 13 "$tools" .
suite test-fresh 13 'mmdebstrap git' "$code"
suite test-newer-go 8 "$everyday" "$code"
suite lint 1 '' .
suite tools 4 "$tools $orders" . test_tools
suite compat 73 "$tools" "$cluster $processes $commands $images relay keys spec internal/https internal/mirror internal/test/compat
	$importer internal/test/deploytest"
suite race 28 "$tools $orders" "$code $not_runners" # the suites above run its tests of the documentation too
suite fuzz 6 '' "$code $not_runners" run_make fuzz FUZZTIME=10000x # with a duration, Go sometimes reports its own deadline as a failure
suite mutation 40 '' "$core internal/test/mutation"
suite bugs 11 "$tools" "$code $not_runners" go_run ./internal/test/bug/hunt
suite otp 4 "$erlang" "$core internal/test/otp" run_make otp SEED=1
suite explore 3 '' "$core internal/test/explore"
suite explore-level-1 3 '' "$core internal/test/explore" go_run ./internal/test/explore -quiet -level 1
suite chaos-scripts 22 "$tools" "$cluster $processes $commands jepsen-lite $scripts Dockerfile docker-compose.yml" chaos_scripts
suite test-cgroup 2 "$uml $containers procps python3" "$processes agent node usage internal/container internal/test/cgrouptest"
suite test-systemd 5 "$tools" "$processes node journal cmd deploy scripts/systemd-machine.sh internal/test/systemdtest"
suite bugs-systemd 15 "$tools" "$processes node journal cmd deploy internal/test/systemdtest internal/test/bug"
suite test-daemons 2 "$tools postgresql haproxy prometheus gunicorn tomcat10 nodejs npm python3-celery python3-redis" "$processes $importer internal/test/daemontest"
suite test-ports 20 "$tools postgresql haproxy caddy keepalived etcd-server etcd-client" \
	"$cluster relay internal/shipping examples internal/test/daemontest"
suite test-backups 12 'iproute2 systemd postgresql mariadb-server sqlite3 python3 restic' \
	'fsm cluster/decide runner internal/shipping internal/test/daemontest internal/test/restserver'
suite test-network 5 "$containers nftables iptables redis-server prometheus-alertmanager erlang-base e2fsprogs sqlite3" \
	"$cluster relay runner internal/container internal/shipping internal/test/nettest"
suite verdicts 1 '' 'internal/https/verdict internal/https/site' scripts/go-test.sh ./internal/https/verdict -seeds 1000
suite test-https 5 "$containers pebble chromium nginx-light" "$core fsm relay internal/https internal/network internal/test/httpstest"
suite test-ssh 2 "$containers openssh-client openssh-server sudo" "$commands access internal/network internal/test/sshtest"
suite test-app 25 "$containers $docker $orders procps curl systemd nginx-light docker-registry git mmdebstrap restic openssl debian-archive-keyring" \
	"$cluster $processes $commands $images $importer relay internal/https examples internal/test/daemontest internal/test/wordpress"
suite test-deploys 10 "$containers git" \
	"$cluster $processes $commands $images $importer relay internal/https internal/test/deploytest"
suite test-mirror 105 "$containers $docker qemu-system-x86 drbd-utils kmod dmsetup procps e2fsprogs postgresql mariadb-server sqlite3 mmdebstrap git" \
	'fsm cluster agent node keeper internal/mirror internal/shipping/volume internal/test/mirrortest internal/test/wordpress'
suite test-monitoring 2 'prometheus prometheus-alertmanager curl' 'api view metrics notify deploy internal/test/monitortest'
suite test-browser 3 'chromium fonts-liberation' 'api view internal/test/browsertest internal/test/webtest'
suite test-packages 6 "$tools lintian rpm mandoc" "cmd node keeper deploy docs/guides $scripts Dockerfile internal/dist internal/test/systemdtest"
suite test-machines 45 "$orders qemu-system-x86 qemu-utils mmdebstrap e2fsprogs openssh-client debian-archive-keyring git rpm dpkg-dev
	iproute2 curl openssl pebble busybox-static" \
	"$cluster $processes $commands $images doctor deploy docs/guides examples/site $scripts internal/mirror internal/test/machinetest"
suite test-load 2 iproute2 "$cluster $processes jepsen-lite" run_make test-load SEED=1
suite test-outages 3 'iproute2 strace e2fsprogs' "$cluster $processes jepsen-lite" run_make test-outages SEED=1
suite test-scale 4 iproute2 "$cluster $processes jepsen-lite internal/test/simtest" run_make test-scale SEED=1

# A row without paths is not part of "make test-all".
suite bench 150 "$containers $docker haproxy systemd rsync postgresql caddy nginx-light git curl procps" ''
