// Package kubebuilder tests an operator with two API versions on the API server that KUBEBUILDER_ASSETS names.
// The suite must pass unchanged on Quorate (make test-system) and on Kubernetes (make suite NAME=differential).
package kubebuilder

import (
	"context"
	"reflect"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	v1 "quorate.dev/interop/client-go/kubebuilder/api/v1"
	v2 "quorate.dev/interop/client-go/kubebuilder/api/v2"
	"quorate.dev/interop/client-go/kubebuilder/internal/controller"
	backupwebhook "quorate.dev/interop/client-go/kubebuilder/internal/webhook"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/webhook"
)

const timeout = 2 * time.Minute

// startOperator runs an API server and the operator until the test ends. It returns a client without a cache.
func startOperator(t *testing.T) client.Client {
	scheme := runtime.NewScheme()
	must(t, corev1.AddToScheme(scheme))
	v1.AddToScheme(scheme)
	v2.AddToScheme(scheme)
	environment := &envtest.Environment{
		Scheme:                   scheme,
		CRDDirectoryPaths:        []string{"config/crd/bases"},
		ErrorIfCRDPathMissing:    true,
		WebhookInstallOptions:    envtest.WebhookInstallOptions{Paths: []string{"config/webhook"}},
		ControlPlaneStartTimeout: timeout,
	}
	t.Cleanup(func() { must(t, environment.Stop()) })
	config, err := environment.Start()
	must(t, err)

	hooks := environment.WebhookInstallOptions
	manager, err := ctrl.NewManager(config, ctrl.Options{
		Scheme:        scheme,
		Metrics:       server.Options{BindAddress: "0"},
		WebhookServer: webhook.NewServer(webhook.Options{Host: hooks.LocalServingHost, Port: hooks.LocalServingPort, CertDir: hooks.LocalServingCertDir}),
	})
	must(t, err)
	must(t, backupwebhook.Setup(manager))
	must(t, controller.Setup(manager))
	stopped := make(chan error, 1)
	go func() { stopped <- manager.Start(t.Context()) }()
	t.Cleanup(func() { must(t, <-stopped) })
	eventually(t, "the webhook server listens", func() bool { return manager.GetWebhookServer().StartedChecker()(nil) == nil })

	api, err := client.New(config, client.Options{Scheme: scheme})
	must(t, err)
	return api
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func equal[T any](t *testing.T, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Fatalf("got %+v, want %+v", got, want)
	}
}

func eventually(t *testing.T, description string, condition func() bool) {
	t.Helper()
	poll := func(context.Context) (bool, error) { return condition(), nil }
	if err := wait.PollUntilContextTimeout(t.Context(), 20*time.Millisecond, timeout, true, poll); err != nil {
		t.Fatalf("waiting until %s: %v", description, err)
	}
}
