// Runs the controllers of cert-manager that issue certificates from self-signed and CA issuers, unchanged.
// cert-manager does not publish its own command as a Go module, so this program wires up the packages.
package main

import (
	"context"
	"flag"
	"os"
	"time"

	"github.com/cert-manager/cert-manager/pkg/controller"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificaterequests/approver"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificaterequests/ca"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificaterequests/selfsigned"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/issuing"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/keymanager"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/readiness"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/requestmanager"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/revisionmanager"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/trigger"
	_ "github.com/cert-manager/cert-manager/pkg/controller/clusterissuers"
	_ "github.com/cert-manager/cert-manager/pkg/controller/issuers"
	_ "github.com/cert-manager/cert-manager/pkg/issuer/ca"
	_ "github.com/cert-manager/cert-manager/pkg/issuer/selfsigned"
	"k8s.io/klog/v2"
)

func main() {
	ownNamespace := flag.String("cluster-resource-namespace", "cert-manager", "the namespace of the Secrets of ClusterIssuers")
	flag.Parse()
	ctx := klog.NewContext(context.Background(), klog.Background())

	options := controller.ContextOptions{}
	options.ClusterResourceNamespace = *ownNamespace
	// Many installations request certificates at once, so the client has no rate limit.
	options.KubernetesAPIQPS = -1
	// The default of an hour would outlast the wait for a repaired application.
	options.CertificateRequestMinimumBackoffDuration = 5 * time.Second
	options.CertificateRequestMaximumBackoffDuration = 10 * time.Second
	factory, err := controller.NewContextFactory(ctx, options)
	check(err)

	for _, construct := range controller.Known() {
		loop, err := construct(factory)
		check(err)
		go func() { check(loop.Run(2, ctx)) }()
	}

	shared, err := factory.Build()
	check(err)
	shared.SharedInformerFactory.Start(ctx.Done())
	shared.KubeSharedInformerFactory.Start(ctx.Done())
	<-ctx.Done()
}

func check(err error) {
	if err != nil {
		klog.ErrorS(err, "cert-manager stopped")
		os.Exit(1)
	}
}
