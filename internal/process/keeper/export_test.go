package keeper

// TrialTime lets a test wait less for an agent that hangs.
var TrialTime = &trialTime

// CheckInterval lets a test wait less for an agent that never answers.
var CheckInterval = &checkInterval
