// Package webhook defaults Backups in v1 and validates them in v2, so the API server must convert every write for one of the two.
package webhook

import (
	"context"
	"fmt"

	v1 "quorate.dev/interop/client-go/kubebuilder/api/v1"
	v2 "quorate.dev/interop/client-go/kubebuilder/api/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"
)

const DefaultCopies = 7

// Setup registers both admission webhooks. controller-runtime adds the conversion webhook.
func Setup(manager ctrl.Manager) error {
	if err := ctrl.NewWebhookManagedBy(manager, &v1.Backup{}).WithDefaulter(defaulter{}).Complete(); err != nil {
		return err
	}
	return ctrl.NewWebhookManagedBy(manager, &v2.Backup{}).WithValidator(validator{}).Complete()
}

type defaulter struct{}

func (defaulter) Default(_ context.Context, backup *v1.Backup) error {
	if backup.Spec.Keep == 0 {
		backup.Spec.Keep = DefaultCopies
	}
	return nil
}

type validator struct{}

func (validator) ValidateCreate(_ context.Context, backup *v2.Backup) (admission.Warnings, error) {
	if backup.Spec.Target.Bucket == "public" {
		return nil, fmt.Errorf("cannot store %s in a public bucket", backup.Spec.Target.Path)
	}
	return nil, nil
}

func (validator) ValidateUpdate(_ context.Context, old, backup *v2.Backup) (admission.Warnings, error) {
	if from, to := old.Spec.Target.Bucket, backup.Spec.Target.Bucket; from != to {
		return nil, fmt.Errorf("cannot move from bucket %s to %s", from, to)
	}
	return nil, nil
}

func (validator) ValidateDelete(_ context.Context, backup *v2.Backup) (admission.Warnings, error) {
	if backup.Spec.Owner != "" {
		return nil, fmt.Errorf("the backup still belongs to %s", backup.Spec.Owner)
	}
	return nil, nil
}
