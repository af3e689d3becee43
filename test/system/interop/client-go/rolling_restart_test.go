package interop

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/kubernetes"
)

// traffic is the load during the restarts. A request counts as failed if it still fails after client-go's own retries.
type traffic struct {
	client    *kubernetes.Clientset
	namespace string
	written   atomic.Int64
	read      atomic.Int64
	mu        sync.Mutex
	failures  []string
}

func (t *traffic) failed(what string, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.failures = append(t.failures, fmt.Sprintf("%s %s: %v", time.Now().Format("05.000"), what, err))
}

func (t *traffic) write(ctx context.Context, writer int) {
	for i := 0; ctx.Err() == nil; i++ {
		object := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprintf("w%d-%d", writer, i)}}
		if _, err := t.client.CoreV1().ConfigMaps(t.namespace).Create(context.Background(), object, metav1.CreateOptions{}); err != nil {
			t.failed("create", err)
			continue
		}
		t.written.Add(1)
		time.Sleep(5 * time.Millisecond)
	}
}

func (t *traffic) reads(ctx context.Context) {
	for ctx.Err() == nil {
		if _, err := t.client.CoreV1().ConfigMaps(t.namespace).List(context.Background(), metav1.ListOptions{Limit: 10}); err != nil {
			t.failed("list", err)
		}
		t.read.Add(1)
		time.Sleep(5 * time.Millisecond)
	}
}

// finalObject is created after every other write, so a watch that reaches it must have seen them all.
const finalObject = "last"

// follow resumes each watch where the last one ended, and counts how often each of the writers' objects was added.
func (t *traffic) follow(from string) map[string]int {
	added, last := map[string]int{}, from
	for {
		events, err := t.client.CoreV1().ConfigMaps(t.namespace).Watch(context.Background(), metav1.ListOptions{ResourceVersion: last, AllowWatchBookmarks: true})
		if err != nil {
			t.failed("watch", err)
			return added
		}
		for event := range events.ResultChan() {
			object, ok := event.Object.(*corev1.ConfigMap)
			if !ok {
				t.failed("watch event", fmt.Errorf("%v", event.Object))
				return added
			}
			before, _ := strconv.Atoi(last)
			if now, _ := strconv.Atoi(object.ResourceVersion); now < before {
				t.failed("watch event", fmt.Errorf("%d after %d", now, before))
			}
			last = object.ResourceVersion
			if object.Name == finalObject {
				events.Stop()
				return added
			}
			// The namespace's root CA ConfigMap can also arrive after the first list.
			if event.Type == watch.Added && strings.HasPrefix(object.Name, "w") {
				added[object.Name]++
			}
		}
	}
}

func quorate(t *testing.T, command []string, args ...string) []byte {
	t.Helper()
	out, err := exec.Command(command[0], append(command[1:len(command):len(command)], args...)...).Output()
	if err != nil {
		t.Fatalf("%v: %v\n%s", args, err, out)
	}
	return out
}

// serves reports whether a node's API server is ready again.
func serves(t *testing.T, command []string, node string) bool {
	t.Helper()
	var status struct {
		Components []struct {
			Name, Node string
			Ready      bool
		}
	}
	if err := json.Unmarshal(quorate(t, command, "status", "-o", "json"), &status); err != nil {
		t.Fatal(err)
	}
	for _, component := range status.Components {
		if component.Name == "kube-apiserver" && component.Node == node {
			return component.Ready
		}
	}
	return false
}

// A rolling restart of the API servers is invisible to clients behind the load balancer.
// No request fails, and a resumed watch delivers every event exactly once.
func TestRollingRestart(t *testing.T) {
	command := strings.Fields(os.Getenv("QUORATE_COMMAND"))
	if len(command) == 0 {
		t.Skip("QUORATE_COMMAND does not say how to restart the servers of the cluster")
	}
	_, _, namespace := cluster(t, runtimeJSON)
	settings := config(t, runtimeProtobuf)
	settings.QPS = -1
	client, err := kubernetes.NewForConfig(settings)
	if err != nil {
		t.Fatal(err)
	}
	load := &traffic{client: client, namespace: namespace}
	start, err := client.CoreV1().ConfigMaps(namespace).List(context.Background(), metav1.ListOptions{})
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(context.Background())
	var workers sync.WaitGroup
	for i := range 4 {
		workers.Go(func() { load.write(ctx, i) })
		workers.Go(func() { load.reads(ctx) })
	}
	watches := make(chan map[string]int, 3)
	for range 3 {
		go func() { watches <- load.follow(start.ResourceVersion) }()
	}
	for _, node := range strings.Split(os.Getenv("QUORATE_NODES"), ",") {
		quorate(t, command, "stop", node)
		quorate(t, command, "start", node)
		for !serves(t, command, node) {
			time.Sleep(200 * time.Millisecond)
		}
		t.Logf("%s %s restarted after %d writes and %d lists", time.Now().Format("05.000"), node, load.written.Load(), load.read.Load())
	}
	stop()
	workers.Wait()
	last := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: finalObject}}
	if _, err := client.CoreV1().ConfigMaps(namespace).Create(context.Background(), last, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	for range 3 {
		select {
		case added := <-watches:
			for name, times := range added {
				if times != 1 {
					t.Errorf("%s was added %d times", name, times)
				}
			}
			if missing := load.written.Load() - int64(len(added)); missing > 0 {
				t.Errorf("%d additions were never seen", missing)
			}
		case <-time.After(patience):
			t.Fatal("a watch does not have every event")
		}
	}
	if len(load.failures) > 0 {
		t.Errorf("%d requests failed:\n%s", len(load.failures), strings.Join(load.failures, "\n"))
	}
}
