package interop

import (
	"encoding/json"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// kubectl rollout undo and the conformance tests find the current ControllerRevision by comparing serialized templates.
func TestRevisionHasTheTextOfItsTemplate(t *testing.T) {
	overBoth(t, func(t *testing.T, contentType string) {
		ctx, client, namespace := cluster(t, contentType)
		labels := map[string]string{"app": "agent"}
		container := corev1.Container{Name: "main", Image: "example.com/agent:1", Args: []string{"a && b > c"}}
		set, err := client.AppsV1().DaemonSets(namespace).Create(ctx, &appsv1.DaemonSet{
			ObjectMeta: metav1.ObjectMeta{Name: "agent"},
			Spec: appsv1.DaemonSetSpec{
				Selector: &metav1.LabelSelector{MatchLabels: labels},
				Template: corev1.PodTemplateSpec{
					ObjectMeta: metav1.ObjectMeta{Labels: labels},
					Spec:       corev1.PodSpec{Containers: []corev1.Container{container}},
				},
			},
		}, metav1.CreateOptions{})
		if err != nil {
			t.Fatal(err)
		}
		text, err := json.Marshal(set.Spec.Template)
		if err != nil {
			t.Fatal(err)
		}
		var template map[string]any
		if err := json.Unmarshal(text, &template); err != nil {
			t.Fatal(err)
		}
		template["$patch"] = "replace"
		want, err := json.Marshal(map[string]any{"spec": map[string]any{"template": template}})
		if err != nil {
			t.Fatal(err)
		}
		for {
			revisions, err := client.AppsV1().ControllerRevisions(namespace).List(ctx, metav1.ListOptions{})
			if err != nil {
				t.Fatal(err)
			}
			if len(revisions.Items) == 0 {
				time.Sleep(100 * time.Millisecond)
				continue
			}
			if got := string(revisions.Items[0].Data.Raw); got != string(want) {
				t.Fatalf("the revision's data is\n%s\nand the template\n%s", got, want)
			}
			return
		}
	})
}
