// Package controller keeps a ConfigMap with the settings of each Backup. It uses v2, so all of its requests need conversion.
package controller

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	v2 "quorate.dev/interop/client-go/kubebuilder/api/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

func Setup(manager ctrl.Manager) error {
	return ctrl.NewControllerManagedBy(manager).For(&v2.Backup{}).Owns(&corev1.ConfigMap{}).Complete(reconciler{manager.GetClient()})
}

type reconciler struct{ client.Client }

func (r reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	var backup v2.Backup
	if err := r.Get(ctx, request.NamespacedName, &backup); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	settings := corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: backup.Name, Namespace: backup.Namespace}}
	_, err := ctrl.CreateOrUpdate(ctx, r.Client, &settings, func() error {
		settings.Data = map[string]string{"bucket": backup.Spec.Target.Bucket, "path": backup.Spec.Target.Path}
		return ctrl.SetControllerReference(&backup, &settings, r.Scheme())
	})
	if err != nil || backup.Status.Active == backup.Spec.Target {
		return ctrl.Result{}, err
	}
	backup.Status.Active = backup.Spec.Target
	return ctrl.Result{}, r.Status().Update(ctx, &backup)
}
