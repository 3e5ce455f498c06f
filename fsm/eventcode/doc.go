// Package eventcode says what a stored event is about: which tree it concerns, or what has happened to a node.
//
// It reads the id and the arguments of the event's message, so the wording of messages can change freely. Only a
// cluster at level 0 stores finished sentences, whose wording is frozen (message.First).
//
// Pass the records of fsm.View.StoredRecords. Those of fsm.View.Records have already been turned into sentences.
package eventcode
