// Package pagesource extends web.Source, the interface through which the dashboard reads a cluster. Other programs may
// implement web.Source, so it cannot get more methods.
package pagesource
