// Package compat tests live upgrades from the previous release, and that the data of every release opens. It has no code
// besides tests.
//
// builds_test.go makes the binaries: the previous release from the project's own history, the present version, and a later
// version from patches of the present source, which show how a change of the replicated state is made. cluster_test.go
// upgrades nodes under a tree that is never at rest (tree_test.go) and a client that always writes (client_test.go). After
// each step it checks that all replicas are equal, that no child was restarted and that no confirmed write is lost.
// services_test.go adds ports, secrets, jobs and credentials to that, site_test.go a URL, and containers_test.go containers,
// files and volumes. power_cut_test.go cuts the power of a node while the versions are mixed.
//
// The tests whose names begin with TestStored open the files in testdata, which the releases have written. They build no release.
//
// The short form runs one upgrade, and the tests of stored data. `make compat` and `make test-all` run all tests. The logs of
// the nodes stay in bin/compat/logs.
package compat
