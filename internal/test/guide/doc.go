// Package guide reads the commands and files of a page in docs/guides, so that a test can follow the page word for word.
package guide
