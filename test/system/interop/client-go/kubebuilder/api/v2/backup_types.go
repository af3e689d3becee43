// Package v2 is a version of Backup that renames or restructures every field of v1.
package v2

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

type Location struct {
	Bucket string `json:"bucket"`
	Path   string `json:"path"`
}

type BackupSpec struct {
	Target Location `json:"target,omitzero"`
	Copies int32    `json:"copies,omitempty"`
	Owner  string   `json:"owner,omitempty"`
}

type BackupStatus struct {
	Active Location `json:"active,omitzero"`
}

type Backup struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitzero"`
	Spec              BackupSpec   `json:"spec,omitzero"`
	Status            BackupStatus `json:"status,omitzero"`
}

type BackupList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitzero"`
	Items           []Backup `json:"items"`
}
