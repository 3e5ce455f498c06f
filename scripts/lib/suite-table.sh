# The table of test suites, in the order in which "make test-all" runs them. A script that reads it first defines the
# function "suite". Each row has:
#
#   [turn=N] suite NAME MINUTES PACKAGES PATHS [COMMAND...]
#
# MINUTES is the usual time of the suite by itself on two cores. PACKAGES are Debian's; scripts/test-deps.sh installs them.
# The command is "make NAME" unless the row has another.
#
# PATHS are git's patterns for the files that the row is there to test. The row is due only if one of them has changed since the
# newest release. A row with a turn, which is 0, 1 or 2, is also limited to every third release.
#
# A row should take at most 25 minutes, because an interrupted run repeats it. A longer suite has several rows, which are named
# SUITE/PART and have the same packages. internal/test/scripttest checks that each of its tests is in exactly one of them.

# shellcheck source=scripts/lib/releases.sh
. scripts/lib/releases.sh

containers='runc busybox-static iproute2 tini wireguard-go'
docker='docker.io docker-compose'
erlang='erlang-base erlang-src'
orders='postgresql redis-server gunicorn python3-redis python3-psycopg2'
everyday="$containers restic nftables iptables docker-registry"
tools="$everyday $docker $erlang gcc libc6-dev git curl jq procps python3 systemd strace redis-server nginx-light knot php-fpm
	xfsprogs e2fsprogs bzip2 xz-utils zstd debootstrap ${SELFWARE_TEST_ALL:+tcsh fish zsh ufw firewalld dbus-daemon}"
# Debian has user-mode-linux for x86 only.
uml=$([ "$(uname -m)" != x86_64 ] || echo user-mode-linux)

code=':!docs :(exclude,glob)*.md :!examples/README.md'
# A suite's own row always counts, so a change to the rest of this table or to the groups of CI need not repeat the suite.
not_runners=':!scripts/test*.sh :!scripts/lib/suite*.sh :!scripts/lib/packages.sh'
scripts="scripts $not_runners"
core='tree supervisor'
shared='internal/syntax internal/treeinfo internal/wire'
cluster="$core placement fsm cluster gossip node internal/node internal/agent internal/decide $shared internal/storage/mirror/steps
	internal/test/lab"
processes='internal/process internal/base internal/wire/*stream/* internal/wire/nodereport internal/remote/download internal/remote/ssh
	supervisor/internal'
commands='cmd api view internal/cli internal/server internal/remote internal/problems internal/preview internal/risk
	fsm/naming fsm/sitestatus fsm/eventcode internal/relay/heldport internal/storage/mirror/status internal/process/usage'
images='internal/network internal/storage internal/leader internal/remote internal/test/imagetest'
importer="internal/compose internal/importer $shared spec"
# The simulation tests the decisions about mirrors, so most rows with guests need only what drives the kernel.
mirror_devices='internal/storage/mirror/drbd internal/storage/mirror/local internal/storage/mirror/tunnel internal/storage/volume/image*
	internal/storage/volume/block_snapshot* internal/test/mirrortest'
mirrors="$mirror_devices internal/storage/mirror internal/leader/mirror* fsm/mirror* internal/decide/mirror*"

suite long-tests 18 "$tools" . test_product
suite simulation 14 '' "$cluster internal/relay internal/storage internal/leader internal/test/simtest" scripts/test-simulation.sh
suite real-nodes/e2e 18 "$tools" "$code" go_test -parallel 6 ./internal/test/e2e
suite real-nodes/jepsen 12 "$tools" "$cluster $processes $commands $images internal/relay jepsen-lite" go_test ./jepsen-lite
turn=0 suite test-fresh 13 'mmdebstrap git' "$code" scripts/test-fresh.sh
suite scripts 1 git 'Makefile scripts internal/test/scripttest' go_test ./internal/test/scripttest
turn=2 suite tools 3 "$tools $orders" . test_tools
compat_paths="$cluster $processes $commands $images $importer internal/relay internal/test/compat"
suite compat/stored 2 "$tools" "$compat_paths" run_make compat ONLY='^TestStored'
suite compat/live 18 "$tools" "$compat_paths" run_make compat SKIP='^TestStored'
race_core='/(cluster|fsm|gossip|simulate|supervisor|internal/decide|internal/test/simtest)(/|$)'
race_tools='/(internal/test|jepsen-lite)/'
# The suites above run the tests of the documentation too.
race_row() { suite "race/$1" "$2" "$tools $orders" "$code $not_runners" run_make race "${@:3}"; }
race_row core 24 ONLY="$race_core"
race_row others 14 SKIP="$race_core|$race_tools"
turn=2 race_row tools 8 ONLY="$race_tools" SKIP="$race_core"
suite fuzz 6 '' "$code $not_runners" run_make fuzz FUZZTIME=10000x # with a duration, Go sometimes reports its own deadline as a failure
# A sample, because all mutants take over an hour.
suite mutation 10 '' "$core internal/test/mutation" run_make mutation N=500 SEED=1 SINCE="${mutate_since-$newest}"
turn=0 suite bugs 21 "$tools" "$code $not_runners" go_run ./internal/test/bug/hunt
suite otp 4 "$erlang" "$core internal/test/otp" run_make otp SEED=1
suite explore 5 '' "$core internal/test/explore"
turn=1 suite explore-level-1 5 '' "$core internal/test/explore" go_run ./internal/test/explore -quiet -level 1
# The jepsen row injects the same faults, and the random script reads the same output of the commands.
chaos_scripts='scripts/chaos-* scripts/lib/chaos.sh scripts/lib/jepsen.sh docker-compose.yml'
suite chaos-scripts/faults 16 "$tools" "$chaos_scripts" chaos_faults
suite chaos-scripts/random 10 "$tools" "$chaos_scripts $cluster $processes $commands jepsen-lite Dockerfile" chaos_random
suite test-cgroup 2 "$uml $containers procps python3" "$processes internal/node internal/agent internal/process/usage internal/network internal/test/cgrouptest"
suite test-systemd 5 "$tools" "$processes internal/node cmd internal/cli deploy scripts/systemd-machine.sh internal/test/systemdtest"
turn=1 suite bugs-systemd 12 "$tools" "$processes internal/node cmd internal/cli deploy internal/test/systemdtest internal/test/bug" \
	go_run ./internal/test/bug/hunt -machines
suite test-daemons 2 "$tools postgresql haproxy prometheus gunicorn tomcat10 nodejs npm python3-celery python3-redis" "$processes $importer internal/test/daemontest"
suite test-ports 20 "$tools postgresql haproxy caddy keepalived etcd-server etcd-client" \
	"$cluster $images internal/relay examples internal/test/cloudtest internal/test/daemontest"
suite test-backups 11 'iproute2 systemd postgresql mariadb-server sqlite3 python3 restic' \
	"$images fsm internal/decide $shared internal/process internal/test/daemontest internal/test/restserver"
suite test-network 6 "$containers nftables iptables redis-server prometheus-alertmanager erlang-base e2fsprogs sqlite3" \
	"$cluster $images internal/relay internal/process internal/test/nettest"
suite verdicts 1 '' 'internal/decide/verdict internal/base/site' scripts/go-test.sh ./internal/decide/verdict -seeds 1000
suite test-https 5 "$containers pebble chromium nginx-light" "$core fsm internal/relay internal/leader internal/decide/verdict $processes $shared
	internal/problems internal/test/httpstest"
suite test-ssh 2 "$containers openssh-client openssh-server sudo" "$commands access $processes internal/test/sshtest"
app_row() {
	suite "test-app/$1" "$2" \
		"$containers $docker $orders procps curl systemd nginx-light docker-registry git mmdebstrap restic openssl debian-archive-keyring
		etcd-server etcd-client" \
		"$cluster $processes $commands $images $importer internal/relay examples internal/test/daemontest internal/test/wordpress
		docs/guides" \
		run_make test-app "${@:3}"
}
turn=2 app_row orders 12 ONLY=.
app_row projects 13 SKIP='^TestApp(Etcd|WordPress)?$'
app_row wordpress 11 ONLY=wordpress
app_row etcd 5 ONLY=etcd
deploys_paths="$cluster $processes $commands $images $importer internal/relay internal/test/deploytest"
previous=bin/compat/$newest/selfware-node
suite test-deploys/plain 7 "$containers git sqlite3" "$deploys_paths" run_make test-deploys
suite test-deploys/upgrade 5 "$containers git sqlite3" "$deploys_paths" run_make "$previous" test-deploys PREVIOUS="$previous" SEED=101 SEEDS=12
mirror_row() {
	suite "test-mirror/$1" "$2" \
		"$containers $docker qemu-system-x86 drbd-utils kmod dmsetup procps e2fsprogs postgresql mariadb-server sqlite3 mmdebstrap git" \
		"$3" run_make test-mirror ONLY="$4"
}
mirror_row basics 15 "$mirrors $cluster internal/process/keeper internal/storage/volume" \
	'FailoverReturn|FreezeEndsWithTheLease|StoredMirror|TwoVersions'
mirror_row random 19 "$mirrors" 'RandomFaults'
mirror_row profiles 19 "$mirror_devices gossip/profile.go cluster/lease.go" 'Profile|LongFreeze|StatusAndBackup'
mirror_row kernel 19 "$mirror_devices" 'LostLink|WritesW|DiskHangsAndLoses|FaultsOfTheMachine'
mirror_row operations 19 "$mirror_devices" 'ConversionGrowth|StaleStandby|WeeklyComparison|GroupFails|ContainerFails|BackupAndRestore'
mirror_row protection 18 "$mirror_devices" 'HungDisk|MoveOfBusy|Promotion|HomeThatReturns|EarlyCopy|DuringASnapshot|ReplicasKeep'
turn=1 mirror_row wordpress 8 "$mirrors $importer internal/test/wordpress" 'WordPress'
suite test-monitoring 3 'prometheus prometheus-alertmanager prometheus-node-exporter curl busybox-static' \
	'api view internal/problems internal/preview fsm/naming fsm/sitestatus deploy internal/server internal/base/metrics internal/leader/notify docs/guides/monitoring.md internal/test/monitortest'
suite test-browser 3 'chromium fonts-liberation' 'api view internal/problems internal/preview fsm/naming fsm/sitestatus internal/server internal/test/browsertest internal/test/webtest'
packages_row() { suite "test-packages/$1" "$2" "$tools lintian rpm mandoc" "$3" run_make test-packages ONLY="$4"; }
packaging='scripts/release.sh scripts/install-share.sh internal/dist internal/test/systemdtest/release_test.go'
packages_row deb 9 "$packaging cmd internal/node internal/cli internal/process/keeper deploy docs/guides Dockerfile internal/test/systemdtest" \
	'Deb|Lintian|Image'
packages_row formats 8 "$packaging" 'Reproducible|Archive|MacOS|RPM|GoInstall'
machines_row() {
	suite "test-machines/$1" "$2" "$orders qemu-system-x86 qemu-utils mmdebstrap e2fsprogs openssh-client debian-archive-keyring git
		rpm dpkg-dev iproute2 curl openssl pebble busybox-static" \
		"$3 internal/test/machinetest" run_make test-machines ONLY="$4"
}
whole_site="$cluster $processes $commands $images doctor deploy docs/guides examples/site $scripts"
machines_row site 47 "$whole_site" 'FirstSite'
machines_row images 17 "$whole_site" 'Images|Memory|Containers'
machines_row volumes 10 "$mirror_devices internal/storage/volume" 'Volume|Mirror'
turn=1 machines_row testing 9 "$whole_site" 'DebianTesting'
turn=2 machines_row upgrade 9 "$whole_site" 'PreviousRelease'
suite test-load 2 iproute2 "$cluster $processes jepsen-lite" run_make test-load SEED=1
suite test-outages 3 'iproute2 strace e2fsprogs' "$cluster $processes jepsen-lite" run_make test-outages SEED=1
suite test-scale 4 iproute2 "$cluster $processes jepsen-lite internal/test/simtest" run_make test-scale SEED=1

# A row without paths is not part of "make test-all".
suite test 4 "$everyday" ''
suite test-ci 6 "$tools" ''
suite bench 52 "$containers $docker nftables haproxy systemd rsync postgresql caddy nginx-light git curl procps" ''
