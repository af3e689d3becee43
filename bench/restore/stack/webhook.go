// The benchmark adds this file to the example operator, which then also serves a validating webhook.
package main

import (
	"context"
	"encoding/json"
	"log"

	"sigs.k8s.io/controller-runtime/pkg/webhook"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"
)

func init() {
	server := webhook.NewServer(webhook.Options{CertDir: "/tls"})
	server.Register("/validate", &webhook.Admission{Handler: admission.HandlerFunc(validate)})
	go func() { log.Fatal(server.Start(context.Background())) }()
}

func validate(_ context.Context, request admission.Request) admission.Response {
	site := &Site{}
	if err := json.Unmarshal(request.Object.Raw, site); err != nil || site.Spec.Replicas > 9 {
		return admission.Denied("a Site can have at most 9 replicas")
	}
	return admission.Allowed("")
}
