package interop

import (
	"context"
	"os"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

// This test needs the assets of `quorate envtest --distribution upstream --controllers='*' --nodes 2`.
func TestUpstreamEnvtest(t *testing.T) {
	minor := os.Getenv("UPSTREAM_MINOR")
	if minor == "" {
		t.Skip("UPSTREAM_MINOR names no version of Kubernetes")
	}
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	environment := &envtest.Environment{}
	environment.ControlPlane.GetAPIServer().Configure().
		Set("feature-gates", "CrossNamespaceVolumeDataSource=true").
		Set("runtime-config", "resource.k8s.io/v1beta1=true")
	config, err := environment.Start()
	check(err)
	defer func() { check(environment.Stop()) }()
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	defer cancel()
	api := kubernetes.NewForConfigOrDie(config)

	version, err := api.Discovery().ServerVersion()
	check(err)
	if !strings.HasPrefix(version.GitVersion, "v"+minor+".") || strings.Contains(version.GitVersion, "quorate") {
		t.Fatalf("the API server is %s", version.GitVersion)
	}
	_, err = api.Discovery().ServerResourcesForGroupVersion("resource.k8s.io/v1beta1")
	check(err)
	nodes, err := api.CoreV1().Nodes().List(ctx, metav1.ListOptions{})
	check(err)
	if len(nodes.Items) != 2 || nodes.Items[0].Status.NodeInfo.KubeletVersion != version.GitVersion {
		t.Fatalf("right after the start, the nodes are %v", nodes.Items)
	}

	labels := map[string]string{"app": "web"}
	_, err = api.AppsV1().Deployments("default").Create(ctx, &appsv1.Deployment{
		ObjectMeta: metav1.ObjectMeta{Name: "web"},
		Spec: appsv1.DeploymentSpec{
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{
				ObjectMeta: metav1.ObjectMeta{Labels: labels},
				Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "web", Image: "nginx"}}},
			},
		},
	}, metav1.CreateOptions{})
	check(err)
	pods := &corev1.PodList{}
	waitForPods := func(isDone func() bool) {
		t.Helper()
		check(wait.PollUntilContextCancel(ctx, 100*time.Millisecond, true, func(ctx context.Context) (bool, error) {
			pods, err = api.CoreV1().Pods("default").List(ctx, metav1.ListOptions{})
			return err == nil && isDone(), err
		}))
	}
	waitForPods(func() bool { return len(pods.Items) == 1 && pods.Items[0].Status.Phase == corev1.PodRunning })
	_, err = api.CoreV1().Pods("default").GetLogs(pods.Items[0].Name, &corev1.PodLogOptions{}).DoRaw(ctx)
	check(err)
	check(api.AppsV1().Deployments("default").Delete(ctx, "web", metav1.DeleteOptions{}))
	waitForPods(func() bool { return len(pods.Items) == 0 })
}
