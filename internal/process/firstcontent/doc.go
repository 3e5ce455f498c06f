// Package firstcontent makes writable copies of shipped files, for the volumes and scratch folders of containers.
//
// Whoever may write to a folder may also change the files that are copied into it. That matters because many images
// start as root and then change their user. The copy follows no link in its source or in its target.
//
// # Faults
//
// After an error, a part of the copy remains. The target must be a place that no container uses yet, so the caller can
// delete it.
package firstcontent
