package main

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"golang.org/x/sys/unix"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

type node struct {
	csi.UnimplementedNodeServer
}

func (node) NodeGetInfo(context.Context, *csi.NodeGetInfoRequest) (*csi.NodeGetInfoResponse, error) {
	return &csi.NodeGetInfoResponse{NodeId: *nodeID, MaxVolumesPerNode: *maxVolumes, AccessibleTopology: topology()}, nil
}

func (node) NodeGetCapabilities(context.Context, *csi.NodeGetCapabilitiesRequest) (*csi.NodeGetCapabilitiesResponse, error) {
	response := &csi.NodeGetCapabilitiesResponse{}
	for _, kind := range []csi.NodeServiceCapability_RPC_Type{
		csi.NodeServiceCapability_RPC_STAGE_UNSTAGE_VOLUME,
		csi.NodeServiceCapability_RPC_EXPAND_VOLUME,
		csi.NodeServiceCapability_RPC_SINGLE_NODE_MULTI_WRITER,
	} {
		rpc := &csi.NodeServiceCapability_Rpc{Rpc: &csi.NodeServiceCapability_RPC{Type: kind}}
		response.Capabilities = append(response.Capabilities, &csi.NodeServiceCapability{Type: rpc})
	}
	return response, nil
}

// NodeStageVolume mounts nothing. It records the call, so that the driver can reject calls in the wrong order.
func (node) NodeStageVolume(_ context.Context, request *csi.NodeStageVolumeRequest) (*csi.NodeStageVolumeResponse, error) {
	v, err := findVolume(request.VolumeId)
	if err != nil {
		return nil, err
	}
	if *enableAttach && !v.isMarked(attached, *nodeID) {
		return nil, status.Error(codes.FailedPrecondition, "the volume is not attached")
	}
	return &csi.NodeStageVolumeResponse{}, v.mark(staged, request.StagingTargetPath)
}

func (node) NodeUnstageVolume(_ context.Context, request *csi.NodeUnstageVolumeRequest) (*csi.NodeUnstageVolumeResponse, error) {
	v := volumeOf(request.VolumeId)
	if err := v.checkUnused(published); err != nil {
		return nil, err
	}
	detachLoop(v)
	return &csi.NodeUnstageVolumeResponse{}, v.unmark(staged, request.StagingTargetPath)
}

func (node) NodePublishVolume(_ context.Context, request *csi.NodePublishVolumeRequest) (*csi.NodePublishVolumeResponse, error) {
	v, target := volumeOf(request.VolumeId), request.TargetPath
	switch {
	case v.isMarked(published, target):
		return &csi.NodePublishVolumeResponse{}, nil
	case request.VolumeContext["csi.storage.k8s.io/ephemeral"] == "true":
		if err := errors.Join(v.create(false), v.mark(inline, target)); err != nil {
			return nil, err
		}
	case !v.isMarked(staged, request.StagingTargetPath):
		return nil, status.Errorf(codes.FailedPrecondition, "the volume is not staged at %q", request.StagingTargetPath)
	}
	if v.isBlock() != (request.VolumeCapability.GetBlock() != nil) {
		return nil, status.Error(codes.InvalidArgument, "the volume was created with another volume mode")
	}
	if err := bind(v, target, request.Readonly); err != nil {
		return nil, fmt.Errorf("cannot mount the volume at %s: %w", target, err)
	}
	return &csi.NodePublishVolumeResponse{}, v.mark(published, target)
}

// bind creates the target but not its parent directory, which the specification leaves to the kubelet.
func bind(v volume, target string, readOnly bool) error {
	source := v.data()
	if v.isBlock() {
		device, err := attachLoop(v)
		if err != nil {
			return err
		}
		source = device.Name()
		if err := touch(target); err != nil {
			return err
		}
	} else if err := os.Mkdir(target, 0o750); err != nil && !os.IsExist(err) {
		return err
	}
	if err := unix.Mount(source, target, "", unix.MS_BIND, ""); err != nil || !readOnly {
		return err
	}
	return unix.Mount("", target, "", unix.MS_BIND|unix.MS_REMOUNT|unix.MS_RDONLY, "")
}

func (node) NodeUnpublishVolume(_ context.Context, request *csi.NodeUnpublishVolumeRequest) (*csi.NodeUnpublishVolumeResponse, error) {
	v, target := volumeOf(request.VolumeId), request.TargetPath
	if err := unix.Unmount(target, 0); err != nil && !errors.Is(err, unix.EINVAL) && !errors.Is(err, unix.ENOENT) {
		return nil, fmt.Errorf("cannot unmount %s: %w", target, err)
	}
	// The mounts of the mock driver do not propagate to the node, so pods write to the directory under the mount.
	if err := os.RemoveAll(target); err != nil {
		return nil, err
	}
	if v.isMarked(inline, target) {
		return &csi.NodeUnpublishVolumeResponse{}, v.remove()
	}
	return &csi.NodeUnpublishVolumeResponse{}, v.unmark(published, target)
}

func (node) NodeExpandVolume(_ context.Context, request *csi.NodeExpandVolumeRequest) (*csi.NodeExpandVolumeResponse, error) {
	v, err := findVolume(request.VolumeId)
	if err != nil {
		return nil, err
	}
	if _, err := os.Stat(request.VolumePath); err != nil {
		return nil, status.Errorf(codes.NotFound, "the volume is not at %q", request.VolumePath)
	}
	if device := loops[v]; device != nil {
		err = unix.IoctlSetInt(int(device.Fd()), unix.LOOP_SET_CAPACITY, 0)
	}
	return &csi.NodeExpandVolumeResponse{CapacityBytes: request.CapacityRange.GetRequiredBytes()}, err
}
