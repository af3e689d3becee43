// Command hostpathplugin is a stand-in for the CSI driver in the image of the same name. It is written from the CSI specification,
// and implements only what Kubernetes' end-to-end tests use. It has no snapshots, capacity tracking or volume statistics.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"log"
	"net"
	"os"
	"strings"
	"sync"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc"
	"google.golang.org/grpc/status"
)

var (
	endpoint       = flag.String("endpoint", "", "path of the CSI socket")
	proxyEndpoint  = flag.String("proxy-endpoint", "", "TCP address at which a driver in the test connects to serve the CSI socket")
	driverName     = flag.String("drivername", "", "name of the driver")
	nodeID         = flag.String("nodeid", "", "name of the node")
	stateDir       = flag.String("statedir", "/csi-data-dir", "directory for the volumes")
	enableAttach   = flag.Bool("enable-attach", false, "require ControllerPublishVolume")
	enableModify   = flag.Bool("enable-controller-modify-volume", false, "support ControllerModifyVolume")
	mutableNames   = flag.String("accepted-mutable-parameter-names", "", "comma-separated parameters that can be modified")
	checkLifecycle = flag.Bool("check-volume-lifecycle", false, "reject a call that tears down a volume that is still in use")
	maxVolumes     = flag.Int64("maxvolumespernode", 0, "volume limit of the node")
)

func main() {
	flag.Int64Var(maxVolumes, "attach-limit", 0, "same as -maxvolumespernode")
	flag.Bool("enable-topology", true, "always on")
	flag.Bool("node-expand-required", true, "always on")
	flag.Int("v", 0, "has no effect, because every call is logged")
	flag.Parse()

	if *proxyEndpoint != "" {
		log.Fatal(proxy(strings.TrimPrefix(*proxyEndpoint, "tcp://")))
	}
	listener, err := listenOnSocket()
	if err != nil {
		log.Fatal(err)
	}
	server := grpc.NewServer(grpc.UnaryInterceptor(intercept))
	csi.RegisterIdentityServer(server, identity{})
	csi.RegisterControllerServer(server, controller{})
	csi.RegisterNodeServer(server, node{})
	log.Fatal(server.Serve(listener))
}

func listenOnSocket() (net.Listener, error) {
	socket := strings.TrimPrefix(*endpoint, "unix://")
	if err := os.Remove(socket); err != nil && !os.IsNotExist(err) {
		return nil, err
	}
	return net.Listen("unix", socket)
}

var calls sync.Mutex

// intercept runs one call at a time, and logs it in the format that the tests parse. They also look for their secrets in the log.
func intercept(ctx context.Context, request any, info *grpc.UnaryServerInfo, handler grpc.UnaryHandler) (any, error) {
	if info.FullMethod == csi.Identity_Probe_FullMethodName {
		return handler(ctx, request)
	}
	calls.Lock()
	defer calls.Unlock()
	response, err := handler(ctx, request)
	entry := map[string]any{"Method": info.FullMethod, "Request": request, "Response": response}
	if err != nil {
		entry["Error"], entry["FullError"] = err.Error(), status.Convert(err).Proto()
	}
	line, _ := json.Marshal(entry)
	log.Printf("gRPCCall: %s", line)
	return response, err
}
