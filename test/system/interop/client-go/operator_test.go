package interop

import (
	"context"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"
)

const flavourIndex = "data.flavour"

// menu is a Kubebuilder-style reconciler. For each ConfigMap with a flavor, it maintains a Secret that the ConfigMap owns.
type menu struct{ client.Client }

func (m menu) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	var order corev1.ConfigMap
	if err := m.Get(ctx, request.NamespacedName, &order); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if order.Data["flavour"] == "" {
		return ctrl.Result{}, nil
	}
	recipe := corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: order.Name, Namespace: order.Namespace}}
	_, err := controllerutil.CreateOrUpdate(ctx, m.Client, &recipe, func() error {
		recipe.StringData = map[string]string{"recipe": order.Data["flavour"]}
		return controllerutil.SetControllerReference(&order, &recipe, m.Scheme())
	})
	return ctrl.Result{}, err
}

// Tests controller-runtime's manager, leader election, indexed cache, server-side apply and owned objects.
func TestOperatorOfControllerRuntime(t *testing.T) {
	ctx, _, namespace := cluster(t, runtimeJSON)
	manager, err := ctrl.NewManager(config(t, runtimeJSON), ctrl.Options{
		Metrics:                 server.Options{BindAddress: "0"},
		Cache:                   cache.Options{DefaultNamespaces: map[string]cache.Config{namespace: {}}},
		LeaderElection:          true,
		LeaderElectionID:        "menu.quorate.dev",
		LeaderElectionNamespace: namespace,
	})
	if err != nil {
		t.Fatal(err)
	}
	api := manager.GetClient()
	err = manager.GetFieldIndexer().IndexField(ctx, &corev1.ConfigMap{}, flavourIndex, func(object client.Object) []string {
		return []string{object.(*corev1.ConfigMap).Data["flavour"]}
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := ctrl.NewControllerManagedBy(manager).For(&corev1.ConfigMap{}).Owns(&corev1.Secret{}).Complete(menu{api}); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	running, stop := context.WithCancel(ctx)
	go func() { ended <- manager.Start(running) }()
	t.Cleanup(func() {
		stop()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})

	order := func(flavour string) {
		t.Helper()
		wanted := &unstructured.Unstructured{Object: map[string]any{
			"apiVersion": "v1", "kind": "ConfigMap",
			"metadata": map[string]any{"name": "dessert", "namespace": namespace},
			"data":     map[string]any{"flavour": flavour},
		}}
		if err := api.Apply(ctx, client.ApplyConfigurationFromUnstructured(wanted), client.FieldOwner("guest")); err != nil {
			t.Fatal(err)
		}
	}
	key := types.NamespacedName{Namespace: namespace, Name: "dessert"}
	eventually := func(what string, holds func() (bool, error)) {
		t.Helper()
		if err := wait.PollUntilContextCancel(ctx, patience/1000, true, func(context.Context) (bool, error) { return holds() }); err != nil {
			t.Fatalf("%s: %v", what, err)
		}
	}
	served := func(flavour string) func() (bool, error) {
		return func() (bool, error) {
			var recipe corev1.Secret
			err := api.Get(ctx, key, &recipe)
			return string(recipe.Data["recipe"]) == flavour, client.IgnoreNotFound(err)
		}
	}
	order("lemon")
	eventually("the Secret is made", served("lemon"))
	order("plum")
	eventually("the Secret follows", served("plum"))
	var found corev1.ConfigMapList
	if err := api.List(ctx, &found, client.InNamespace(namespace), client.MatchingFields{flavourIndex: "plum"}); err != nil || len(found.Items) != 1 {
		t.Fatalf("%d ConfigMaps are found by the index (%v)", len(found.Items), err)
	}

	if err := api.Delete(ctx, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: key.Name, Namespace: namespace}}); err != nil {
		t.Fatal(err)
	}
	eventually("what is owned and lost is made again", served("plum"))
	if err := api.Delete(ctx, &found.Items[0]); err != nil {
		t.Fatal(err)
	}
	eventually("the Secret goes with its owner", func() (bool, error) {
		err := manager.GetAPIReader().Get(ctx, key, &corev1.Secret{})
		return apierrors.IsNotFound(err), client.IgnoreNotFound(err)
	})
}
