// Command describe prints, as JSON, the facts about Kubernetes that its API server does not publish.
package main

import (
	"encoding/json"
	"os"

	"k8s.io/apiserver/pkg/util/feature"
	"k8s.io/component-base/featuregate"
	logs "k8s.io/component-base/logs/api/v1"
	_ "k8s.io/kubernetes/pkg/features"
)

type gate struct {
	Stage   string `json:"stage"`
	Enabled bool   `json:"enabled"`
	Locked  bool   `json:"locked"`
}

func describeGates() map[featuregate.Feature]gate {
	if err := logs.AddFeatureGates(feature.DefaultMutableFeatureGate); err != nil {
		panic(err)
	}
	gates := map[featuregate.Feature]gate{}
	for name, spec := range feature.DefaultMutableFeatureGate.GetAll() {
		gates[name] = gate{Stage: string(spec.PreRelease), Enabled: spec.Default, Locked: spec.LockToDefault}
	}
	return gates
}

func main() {
	facts := map[string]any{"types": describeTypes(), "gates": describeGates()}
	if err := json.NewEncoder(os.Stdout).Encode(facts); err != nil {
		panic(err)
	}
}
