package release

// Schema is the format version of the entries and snapshots that this build writes. The build reads no
// other version: a node that receives another version stops.
const Schema = 1
