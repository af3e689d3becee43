// Package upstream pins the Kubernetes release that Quorate is generated from, tested with and measured against.
// The binaries are tools in go.mod, and the import below keeps the dependencies of the conformance tests there.
package upstream

import _ "k8s.io/kubernetes/test/e2e"
