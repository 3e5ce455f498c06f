package childcheck

// FatalError is an error of a check that says whether a restart would be useless.
type FatalError interface {
	error
	Fatal() bool
}

// Validator is a check that can say whether its settings are valid.
type Validator interface {
	Validate() error
}
