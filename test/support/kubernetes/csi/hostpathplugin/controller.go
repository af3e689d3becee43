package main

import (
	"context"
	"os/exec"
	"slices"
	"strings"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

type controller struct {
	csi.UnimplementedControllerServer
}

func (controller) ControllerGetCapabilities(context.Context, *csi.ControllerGetCapabilitiesRequest) (*csi.ControllerGetCapabilitiesResponse, error) {
	kinds := []csi.ControllerServiceCapability_RPC_Type{
		csi.ControllerServiceCapability_RPC_CREATE_DELETE_VOLUME,
		csi.ControllerServiceCapability_RPC_CLONE_VOLUME,
		csi.ControllerServiceCapability_RPC_EXPAND_VOLUME,
		csi.ControllerServiceCapability_RPC_SINGLE_NODE_MULTI_WRITER,
	}
	if *enableAttach {
		kinds = append(kinds, csi.ControllerServiceCapability_RPC_PUBLISH_UNPUBLISH_VOLUME)
	}
	if *enableModify {
		kinds = append(kinds, csi.ControllerServiceCapability_RPC_MODIFY_VOLUME)
	}
	response := &csi.ControllerGetCapabilitiesResponse{}
	for _, kind := range kinds {
		rpc := &csi.ControllerServiceCapability_Rpc{Rpc: &csi.ControllerServiceCapability_RPC{Type: kind}}
		response.Capabilities = append(response.Capabilities, &csi.ControllerServiceCapability{Type: rpc})
	}
	return response, nil
}

func (controller) CreateVolume(_ context.Context, request *csi.CreateVolumeRequest) (*csi.CreateVolumeResponse, error) {
	if err := checkMutable(request.MutableParameters); err != nil {
		return nil, err
	}
	v, size := volumeOf(request.Name), request.CapacityRange.GetRequiredBytes()
	block := slices.ContainsFunc(request.VolumeCapabilities, func(each *csi.VolumeCapability) bool { return each.GetBlock() != nil })
	if err := v.create(block); err != nil {
		return nil, err
	}
	if source := request.VolumeContentSource; source != nil {
		if err := clone(source.GetVolume().GetVolumeId(), v); err != nil {
			return nil, err
		}
	}
	return &csi.CreateVolumeResponse{Volume: &csi.Volume{
		VolumeId:           request.Name,
		CapacityBytes:      size,
		VolumeContext:      request.Parameters,
		ContentSource:      request.VolumeContentSource,
		AccessibleTopology: []*csi.Topology{topology()},
	}}, v.grow(size)
}

func clone(sourceID string, to volume) error {
	from, err := findVolume(sourceID)
	if err != nil {
		return err
	}
	if output, err := exec.Command("cp", "-a", from.data(), string(to)).CombinedOutput(); err != nil {
		return status.Errorf(codes.Internal, "cannot copy volume %q: %v: %s", sourceID, err, output)
	}
	return nil
}

func (controller) DeleteVolume(_ context.Context, request *csi.DeleteVolumeRequest) (*csi.DeleteVolumeResponse, error) {
	v := volumeOf(request.VolumeId)
	if err := v.checkUnused(published, staged, attached); err != nil {
		return nil, err
	}
	return &csi.DeleteVolumeResponse{}, v.remove()
}

func (controller) ControllerPublishVolume(_ context.Context, request *csi.ControllerPublishVolumeRequest) (*csi.ControllerPublishVolumeResponse, error) {
	v, err := findVolume(request.VolumeId)
	if err != nil {
		return nil, err
	}
	if request.NodeId != *nodeID {
		return nil, status.Errorf(codes.NotFound, "the driver does not run on node %q", request.NodeId)
	}
	return &csi.ControllerPublishVolumeResponse{}, v.mark(attached, request.NodeId)
}

func (controller) ControllerUnpublishVolume(_ context.Context, request *csi.ControllerUnpublishVolumeRequest) (*csi.ControllerUnpublishVolumeResponse, error) {
	v := volumeOf(request.VolumeId)
	if err := v.checkUnused(published, staged); err != nil {
		return nil, err
	}
	return &csi.ControllerUnpublishVolumeResponse{}, v.unmark(attached, request.NodeId)
}

func (controller) ControllerExpandVolume(_ context.Context, request *csi.ControllerExpandVolumeRequest) (*csi.ControllerExpandVolumeResponse, error) {
	v, err := findVolume(request.VolumeId)
	if err != nil {
		return nil, err
	}
	size := request.CapacityRange.GetRequiredBytes()
	return &csi.ControllerExpandVolumeResponse{CapacityBytes: size, NodeExpansionRequired: true}, v.grow(size)
}

func (controller) ControllerModifyVolume(_ context.Context, request *csi.ControllerModifyVolumeRequest) (*csi.ControllerModifyVolumeResponse, error) {
	if _, err := findVolume(request.VolumeId); err != nil {
		return nil, err
	}
	return &csi.ControllerModifyVolumeResponse{}, checkMutable(request.MutableParameters)
}

func checkMutable(parameters map[string]string) error {
	for name := range parameters {
		if !slices.Contains(strings.Split(*mutableNames, ","), name) {
			return status.Errorf(codes.InvalidArgument, "parameter %q cannot be modified", name)
		}
	}
	return nil
}
