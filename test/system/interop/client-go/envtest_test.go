package interop

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"testing"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/wait"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/webhook"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"
)

func pointer[T any](value T) *T { return &value }

func dishes() *apiextensionsv1.CustomResourceDefinition {
	anything := &apiextensionsv1.JSONSchemaProps{Type: "object", XPreserveUnknownFields: pointer(true)}
	return &apiextensionsv1.CustomResourceDefinition{
		ObjectMeta: metav1.ObjectMeta{Name: "dishes.kitchen.quorate.dev"},
		Spec: apiextensionsv1.CustomResourceDefinitionSpec{
			Group: "kitchen.quorate.dev",
			Scope: apiextensionsv1.NamespaceScoped,
			Names: apiextensionsv1.CustomResourceDefinitionNames{Plural: "dishes", Singular: "dish", Kind: "Dish", ListKind: "DishList"},
			Versions: []apiextensionsv1.CustomResourceDefinitionVersion{
				{Name: "v1", Served: true, Storage: true, Schema: &apiextensionsv1.CustomResourceValidation{OpenAPIV3Schema: anything}},
			},
		},
	}
}

func dish(name string, spec map[string]any) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "kitchen.quorate.dev/v1", "kind": "Dish",
		"metadata": map[string]any{"name": name, "namespace": "default"},
		"spec":     spec,
	}}
}

// The operator's webhook denies objects that are marked as burnt.
func denyBurnt(_ context.Context, request admission.Request) admission.Response {
	var object unstructured.Unstructured
	if err := object.UnmarshalJSON(request.Object.Raw); err != nil {
		return admission.Errored(400, err)
	}
	if burnt, _, _ := unstructured.NestedBool(object.Object, "spec", "burnt"); burnt {
		return admission.Denied("burnt")
	}
	return admission.Allowed("")
}

// This test follows Kubebuilder's layout. envtest starts the servers in KUBEBUILDER_ASSETS, installs the operator's CRDs
// and webhook, and stops the servers afterward.
func TestEnvtest(t *testing.T) {
	if os.Getenv("KUBEBUILDER_ASSETS") == "" {
		t.Skip("KUBEBUILDER_ASSETS names no directory with kube-apiserver and etcd")
	}
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	path := "/deny-burnt"
	environment := &envtest.Environment{
		CRDs: []*apiextensionsv1.CustomResourceDefinition{dishes()},
		WebhookInstallOptions: envtest.WebhookInstallOptions{ValidatingWebhooks: []*admissionv1.ValidatingWebhookConfiguration{{
			ObjectMeta: metav1.ObjectMeta{Name: "kitchen"},
			Webhooks: []admissionv1.ValidatingWebhook{{
				Name:                    "deny-burnt.kitchen.quorate.dev",
				AdmissionReviewVersions: []string{"v1"},
				SideEffects:             pointer(admissionv1.SideEffectClassNone),
				ClientConfig:            admissionv1.WebhookClientConfig{Service: &admissionv1.ServiceReference{Name: "kitchen", Namespace: "default", Path: &path}},
				Rules: []admissionv1.RuleWithOperations{{
					Operations: []admissionv1.OperationType{admissionv1.Create},
					Rule:       admissionv1.Rule{APIGroups: []string{"kitchen.quorate.dev"}, APIVersions: []string{"v1"}, Resources: []string{"dishes"}},
				}},
			}},
		}}},
	}
	// Stop even after a failed start, which can leave processes running.
	t.Cleanup(func() {
		if err := environment.Stop(); err != nil {
			t.Error(err)
		}
	})
	config, err := environment.Start()
	if err != nil {
		t.Fatal(err)
	}

	hooks := environment.WebhookInstallOptions
	manager, err := ctrl.NewManager(config, ctrl.Options{
		Metrics:       server.Options{BindAddress: "0"},
		WebhookServer: webhook.NewServer(webhook.Options{Host: hooks.LocalServingHost, Port: hooks.LocalServingPort, CertDir: hooks.LocalServingCertDir}),
	})
	if err != nil {
		t.Fatal(err)
	}
	manager.GetWebhookServer().Register(path, &webhook.Admission{Handler: admission.HandlerFunc(denyBurnt)})
	go func() {
		if err := manager.Start(ctx); err != nil {
			t.Error(err)
		}
	}()
	answers := func(context.Context) (bool, error) {
		return manager.GetWebhookServer().StartedChecker()(nil) == nil, nil
	}
	if err := wait.PollUntilContextCancel(ctx, patience/1000, true, answers); err != nil {
		t.Fatalf("the webhook's server does not start: %v", err)
	}

	api, err := client.New(config, client.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if err := api.Create(ctx, dish("soup", map[string]any{"hot": true})); err != nil {
		t.Error(err)
	}
	if err := api.Create(ctx, dish("toast", map[string]any{"burnt": true})); !apierrors.IsForbidden(err) {
		t.Errorf("the webhook denies toast, but: %v", err)
	}

	guest, err := environment.AddUser(envtest.User{Name: "guest", Groups: []string{"guests"}}, nil)
	if err != nil {
		t.Fatal(err)
	}
	asGuest, err := client.New(guest.Config(), client.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if err := asGuest.List(ctx, &corev1.SecretList{}); !apierrors.IsForbidden(err) {
		t.Errorf("a user without rights is refused, but: %v", err)
	}
	if _, err := os.Stat(filepath.Join(os.Getenv("KUBEBUILDER_ASSETS"), "kubectl")); err == nil {
		kubectl, err := guest.Kubectl()
		if err != nil {
			t.Fatal(err)
		}
		if _, stderr, err := kubectl.Run("version"); err != nil {
			said, _ := io.ReadAll(stderr)
			t.Errorf("kubectl version: %v: %s", err, said)
		}
	}
}
