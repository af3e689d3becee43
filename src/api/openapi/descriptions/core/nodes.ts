import type { Descriptions } from '../description.js'
import { condition } from '../shared.js'

const oldConfig = 'Deprecated and unused. Kubernetes has removed dynamic kubelet configuration.'

export const nodes = (): Descriptions => ({
  Node: [
    'A host in the cluster that runs pods.',
    {
      spec: 'Configuration of the node, such as its taints and pod IP ranges.',
      status: 'State of the node, as last reported by its kubelet.',
    },
  ],
  NodeSpec: [
    'The desired state of a node.',
    {
      podPreemptionPolicy: 'Limits on preempting the pods of this node.',

      podCIDR: 'IP range for the pods on this node, in CIDR notation.',
      podCIDRs: 'IP ranges for the pods on this node, at most one per IP family. The first entry matches podCIDR.',
      providerID: 'ID of the node at its cloud provider, in the form PROVIDER://ID.',
      unschedulable: 'Whether the node is closed to new pods. `kubectl cordon` sets this field. Defaults to false.',
      taints: 'Taints of the node. They repel pods that have no matching toleration.',
      configSource: oldConfig,
      externalID: 'Deprecated and unused.',
    },
  ],
  NodeStatus: [
    'The observed state of a node.',
    {
      capacity: 'Total resources of the node, such as CPU, memory, ephemeral storage, pods and devices.',
      allocatable: 'Resources that are available to pods: the capacity minus the amount reserved for the system.',
      phase: 'Deprecated and unused. See conditions instead.',
      conditions: 'Conditions of the node, such as Ready, MemoryPressure, DiskPressure, PIDPressure and NetworkUnavailable.',
      addresses: 'IP addresses and hostnames at which the node is reachable.',
      daemonEndpoints: "Ports on which the node's daemons listen.",
      nodeInfo: 'Operating system, software versions and IDs of the node.',
      images: 'Container images that are stored on the node, largest first.',
      volumesInUse: 'Attachable volumes that are mounted on the node and must not be detached.',
      volumesAttached: 'Volumes that are currently attached to the node.',
      config: oldConfig,
      runtimeHandlers: "Runtime handlers that the node's container runtime provides.",
      features: "Optional features that the node's container runtime supports.",
      declaredFeatures: 'Optional features that the kubelet supports. The scheduler uses this list to place pods that need one of them.',
    },
  ],
  NodeCondition: [
    'A status condition of a node, such as Ready.',
    { ...condition, lastHeartbeatTime: 'Time when the kubelet last reported the condition.' },
  ],
  NodeAddress: [
    'An IP address or hostname of a node.',
    {
      type: 'Type of the address: Hostname, InternalIP, ExternalIP, InternalDNS or ExternalDNS.',
      address: 'IP address or hostname of the node.',
    },
  ],
  NodeDaemonEndpoints: ['The ports of the daemons on a node.', { kubeletEndpoint: 'Port on which the kubelet listens.' }],
  DaemonEndpoint: ['The port of a daemon on a node.', { Port: 'Port number on which the daemon listens.' }],
  NodeSystemInfo: [
    'System information that the kubelet reports about a node.',
    {
      runningInUserNamespace: 'Whether the kubelet runs in a user namespace.',

      machineID: 'ID of the operating system installation, from /etc/machine-id.',
      systemUUID: "UUID of the node's hardware.",
      bootID: 'ID of the current boot, which changes when the node restarts.',
      kernelVersion: 'Kernel version, as printed by `uname -r`.',
      osImage: 'Name of the operating system distribution, from /etc/os-release.',
      containerRuntimeVersion: 'Name and version of the container runtime, such as containerd://1.7.2.',
      kubeletVersion: 'Version of the kubelet.',
      kubeProxyVersion: 'Deprecated and unused.',
      operatingSystem: 'Operating system of the node, such as linux or windows.',
      architecture: 'CPU architecture of the node, such as amd64 or arm64.',
      swap: 'Swap space of the node.',
    },
  ],
  NodeSwapStatus: ['Information about the swap space of a node.', { capacity: 'Total size of the swap space, in bytes.' }],
  NodeFeatures: [
    "The optional features of a node's container runtime.",
    { supplementalGroupsPolicy: 'Whether the container runtime supports the supplementalGroupsPolicy field of pods.' },
  ],
  NodeRuntimeHandler: [
    'A container runtime configuration on a node, which a RuntimeClass can select.',
    {
      name: 'Name of the runtime handler. Empty for the default handler.',
      features: 'Optional features that the runtime handler supports.',
    },
  ],
  NodeRuntimeHandlerFeatures: [
    'The optional features of a runtime handler.',
    {
      cgroupNamespaces:
        'Whether the runtime handler lets a container choose its cgroup namespace. The feature is off, so the API server drops this field.',
      recursiveReadOnlyMounts: 'Whether the runtime handler supports recursive read-only mounts.',
      userNamespaces: 'Whether the runtime handler can run pods in their own user namespaces.',
    },
  ],
  ContainerImage: [
    'A container image that is stored on a node.',
    { names: 'Names of the image, including its tags and digests.', sizeBytes: 'Size of the image, in bytes.' },
  ],
  AttachedVolume: [
    'A volume that is attached to a node.',
    { name: 'Unique name of the attached volume.', devicePath: "Path of the volume's device on the node." },
  ],
  NodeConfigSource: [oldConfig, { configMap: oldConfig }],
  NodeConfigStatus: [oldConfig, { assigned: oldConfig, active: oldConfig, lastKnownGood: oldConfig, error: oldConfig }],
  ConfigMapNodeConfigSource: [
    oldConfig,
    { namespace: oldConfig, name: oldConfig, uid: oldConfig, resourceVersion: oldConfig, kubeletConfigKey: oldConfig },
  ],
  NodePodPreemptionPolicy: [
    'Limits on preempting the pods of a node.',
    {
      disableResizePreemption:
        'Controllers that have turned off preemption for pod resizes on the node. At most 20 unique names, in the format of label keys.',
    },
  ],
})
