package kubebuilder

import (
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	v1 "quorate.dev/interop/client-go/kubebuilder/api/v1"
	v2 "quorate.dev/interop/client-go/kubebuilder/api/v2"
	"quorate.dev/interop/client-go/kubebuilder/internal/webhook"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

func named(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Name: name, Namespace: "default"}
}

func mergeSpec(spec string) client.Patch {
	return client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"spec":%s}`, spec))
}

func applySpec(version, spec string) client.Patch {
	const manifest = `{"apiVersion":"storage.example.com/%s","kind":"Backup","metadata":{"name":"applied"},"spec":%s}`
	return client.RawPatch(types.ApplyPatchType, fmt.Appendf(nil, manifest, version, spec))
}

func denied(t *testing.T, err error, reason string) {
	t.Helper()
	equal(t, fmt.Sprint(err), `admission webhook "validate.storage.example.com" denied the request: `+reason)
}

// appliedFields returns the version and the fields of each manager that uses server-side apply.
func appliedFields(object client.Object) map[string]string {
	fields := map[string]string{}
	for _, entry := range object.GetManagedFields() {
		if entry.Operation == metav1.ManagedFieldsOperationApply {
			fields[entry.Manager] = fmt.Sprint(entry.APIVersion, " ", entry.FieldsV1)
		}
	}
	return fields
}

func TestBackups(t *testing.T) {
	api, ctx := startOperator(t), t.Context()
	get := func(t *testing.T, object client.Object) {
		t.Helper()
		must(t, api.Get(ctx, client.ObjectKeyFromObject(object), object))
	}

	t.Run("the v1 defaulter keeps the fields of a v2 object", func(t *testing.T) {
		target := v2.Location{Bucket: "east", Path: "db"}
		backup := &v2.Backup{ObjectMeta: named("defaulted"), Spec: v2.BackupSpec{Target: target, Owner: "ops"}}
		must(t, api.Create(ctx, backup))
		equal(t, backup.Spec, v2.BackupSpec{Target: target, Copies: webhook.DefaultCopies, Owner: "ops"})
		stored := &v1.Backup{ObjectMeta: named("defaulted")}
		get(t, stored)
		equal(t, stored.Spec, v1.BackupSpec{Target: "east/db", Keep: webhook.DefaultCopies, Contact: "ops"})
	})

	t.Run("the v2 validator receives the new and the old object of a v1 request", func(t *testing.T) {
		backup := &v1.Backup{ObjectMeta: named("validated"), Spec: v1.BackupSpec{Target: "public/db", Contact: "ops"}}
		denied(t, api.Create(ctx, backup), "cannot store db in a public bucket")
		backup.Spec.Target = "east/db"
		must(t, api.Create(ctx, backup))
		denied(t, api.Patch(ctx, backup, mergeSpec(`{"target":"west/db"}`)), "cannot move from bucket east to west")
		denied(t, api.Delete(ctx, backup), "the backup still belongs to ops")
		must(t, api.Patch(ctx, backup, mergeSpec(`{"contact":null}`)))
		must(t, api.Delete(ctx, backup))
	})

	t.Run("the v2 reconciler follows changes in v1", func(t *testing.T) {
		backup := &v1.Backup{ObjectMeta: named("reconciled"), Spec: v1.BackupSpec{Target: "east/db"}}
		isActive := func() bool {
			get(t, backup)
			return backup.Status.ActiveTarget == backup.Spec.Target
		}
		must(t, api.Create(ctx, backup))
		eventually(t, "the first target is active", isActive)
		must(t, api.Patch(ctx, backup, mergeSpec(`{"target":"east/logs"}`)))
		eventually(t, "the second target is active", isActive)
		equal(t, backup.Generation, 2)
		settings := &corev1.ConfigMap{ObjectMeta: named("reconciled")}
		get(t, settings)
		equal(t, settings.Data, map[string]string{"bucket": "east", "path": "logs"})
	})

	t.Run("a v2 field selector finds an object that is stored in v1", func(t *testing.T) {
		for _, bucket := range []string{"north", "south"} {
			must(t, api.Create(ctx, &v1.Backup{ObjectMeta: named(bucket), Spec: v1.BackupSpec{Target: bucket + "/db"}}))
		}
		var list v2.BackupList
		must(t, api.List(ctx, &list, client.MatchingFields{"spec.target.bucket": "north"}))
		equal(t, len(list.Items), 1)
		equal(t, list.Items[0].Name, "north")
	})

	t.Run("server-side apply tracks ownership across versions", func(t *testing.T) {
		deployer, tuner := client.FieldOwner("deployer"), client.FieldOwner("tuner")
		old, backup := &v1.Backup{ObjectMeta: named("applied")}, &v2.Backup{ObjectMeta: named("applied")}
		must(t, api.Patch(ctx, old, applySpec("v1", `{"target":"east/db","contact":"ops"}`), deployer))
		must(t, api.Patch(ctx, old, applySpec("v1", `{"keep":3}`), tuner))

		must(t, api.Patch(ctx, backup, applySpec("v2", `{"target":{"bucket":"east","path":"db"}}`), deployer))
		equal(t, backup.Spec, v2.BackupSpec{Target: v2.Location{Bucket: "east", Path: "db"}, Copies: 3})
		equal(t, appliedFields(backup), map[string]string{
			"deployer": `storage.example.com/v2 {"f:spec":{"f:target":{"f:bucket":{},"f:path":{}}}}`,
			"tuner":    `storage.example.com/v1 {"f:spec":{"f:keep":{}}}`,
		})

		takeover := applySpec("v2", `{"target":{"bucket":"east","path":"db"},"copies":5}`)
		err := api.Patch(ctx, backup, takeover, deployer)
		equal(t, fmt.Sprint(err), `Apply failed with 1 conflict: conflict with "tuner": .spec.keep`)
		equal(t, apierrors.ReasonForError(err), metav1.StatusReasonConflict)
		must(t, api.Patch(ctx, backup, takeover, deployer, client.ForceOwnership))
		equal(t, backup.Spec.Copies, 5)
		equal(t, len(appliedFields(backup)), 1)
	})
}
