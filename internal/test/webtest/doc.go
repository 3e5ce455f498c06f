// Package webtest has simulated clusters for the tests of the dashboard, with and without a browser.
// Their decisions and problems are the real ones. The output and usage of programs are made up, since
// a simulation runs none.
package webtest
