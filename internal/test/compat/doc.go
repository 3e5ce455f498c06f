// Package compat tests that nodes of two versions form one cluster: each release (versions 0.1
// to 0.7) must run beside what is built from this tree, and take over from it again. It has
// no code besides tests.
//
// builds_test.go makes the binaries: the releases from the project's own history, the present
// version, and later versions from patches of the present source, which show how a change of the
// replicated state is made. cluster_test.go upgrades nodes under a tree that is never at rest
// (tree_test.go) and a client that always writes (client_test.go), and checks after each step that
// all replicas are equal and no child was restarted. services_test.go adds ports, secrets, jobs
// and credentials to that, site_test.go a URL, and containers_test.go containers, files and volumes.
// stored_test.go opens data that version 0.2 has written. stored_volumes_test.go does that for
// version 0.3, stored_shop_test.go for version 0.4, and stored_compose_test.go for versions 0.5 to 0.7.
//
// The short form runs one upgrade from the newest release, and the tests of stored data. `make compat`
// and `make test-all` run all tests, but upgrade only from the newest two releases and from one older
// release in turn. `make compat PART=all` upgrades from each. The logs of the nodes stay in bin/compat/logs.
package compat
