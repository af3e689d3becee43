package v2

import (
	"strings"

	v1 "quorate.dev/interop/client-go/kubebuilder/api/v1"
	"sigs.k8s.io/controller-runtime/pkg/conversion"
)

func (b *Backup) ConvertTo(hub conversion.Hub) error {
	to := hub.(*v1.Backup)
	to.ObjectMeta = b.ObjectMeta
	to.Spec = v1.BackupSpec{Target: join(b.Spec.Target), Keep: b.Spec.Copies, Contact: b.Spec.Owner}
	to.Status.ActiveTarget = join(b.Status.Active)
	return nil
}

func (b *Backup) ConvertFrom(hub conversion.Hub) error {
	from := hub.(*v1.Backup)
	b.ObjectMeta = from.ObjectMeta
	b.Spec = BackupSpec{Target: split(from.Spec.Target), Copies: from.Spec.Keep, Owner: from.Spec.Contact}
	b.Status.Active = split(from.Status.ActiveTarget)
	return nil
}

func join(location Location) string {
	if location == (Location{}) {
		return ""
	}
	return location.Bucket + "/" + location.Path
}

func split(target string) Location {
	bucket, path, _ := strings.Cut(target, "/")
	return Location{Bucket: bucket, Path: path}
}
