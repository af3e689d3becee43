// Checks with Porcupine that the operations on each object are linearizable.
//
// Standard input is a JSON object that maps object names to operations (see ../linearizability.ts).
// Standard output maps the same names to "Ok", "Illegal" or "Unknown" (the search timed out).
package main

import (
	"encoding/json"
	"log"
	"os"
	"time"

	"github.com/anishathalye/porcupine"
)

const searchTimeout = 2 * time.Minute

type operation struct {
	Kind    string
	Outcome string
	Call    int64
	Return  int64
	// The resourceVersion that the request required, or 0.
	Expect int64
	// The state that was read or written.
	Revision int64
	Value    string
	// The value that a patch replaced.
	Previous string
}

type state struct {
	exists bool
	// The revision of the last write. It outlives a deletion, because revisions never go back.
	revision int64
	value    string
}

func step(s state, op operation) (bool, state) {
	matches := op.Expect == 0 || op.Expect == s.revision
	switch op.Outcome {
	case "NotFound":
		return !s.exists && op.Kind != "create", s
	case "AlreadyExists":
		return s.exists && op.Kind == "create", s
	case "Conflict":
		return s.exists && !matches, s
	}
	written := state{exists: true, revision: op.Revision, value: op.Value}
	isNewer := op.Revision > s.revision
	switch op.Kind {
	case "get":
		return s == written, s
	case "create":
		return !s.exists && isNewer, written
	case "update":
		return s.exists && matches && isNewer, written
	case "patch":
		return s.exists && op.Previous == s.value && isNewer, written
	case "delete":
		return s.exists && matches && isNewer, state{revision: op.Revision}
	}
	log.Fatalf("unknown kind of operation: %q", op.Kind)
	return false, s
}

func main() {
	var objects map[string][]operation
	if err := json.NewDecoder(os.Stdin).Decode(&objects); err != nil {
		log.Fatalf("cannot read the history: %v", err)
	}
	model := porcupine.Model{
		Init: func() any { return state{} },
		Step: func(s, op, _ any) (bool, any) { return step(s.(state), op.(operation)) },
	}
	results := map[string]porcupine.CheckResult{}
	for name, operations := range objects {
		history := make([]porcupine.Operation, len(operations))
		for i, op := range operations {
			history[i] = porcupine.Operation{Input: op, Call: op.Call, Return: op.Return}
		}
		results[name] = porcupine.CheckOperationsTimeout(model, history, searchTimeout)
	}
	if err := json.NewEncoder(os.Stdout).Encode(results); err != nil {
		log.Fatalf("cannot write the results: %v", err)
	}
}
