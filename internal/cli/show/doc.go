// Package show prints the answers of the API for people: tables, trees, decisions, events and
// plans. It makes no requests.
//
// Tables are aligned by characters, not bytes. Colors are only used with Style.Color and never
// change the width. Control characters in texts from elsewhere (labels, reasons, names) are
// printed as their codes, so that no child can manipulate the terminal. Unknown values, such as
// a status of a newer node, are printed as they are. Write errors are ignored.
//
// The tests compare the output with golden files in testdata; -update rewrites them.
package show
