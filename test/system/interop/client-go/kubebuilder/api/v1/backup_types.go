// Package v1 is the storage version of Backup, and the hub of its conversion.
package v1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

type BackupSpec struct {
	// Target has the form BUCKET/PATH.
	Target  string `json:"target,omitempty"`
	Keep    int32  `json:"keep,omitempty"`
	Contact string `json:"contact,omitempty"`
}

type BackupStatus struct {
	ActiveTarget string `json:"activeTarget,omitempty"`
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

func (*Backup) Hub() {}
