import type { Descriptions } from '../description.js'
import { condition } from '../shared.js'

export const pods = (): Descriptions => ({
  Pod: [
    'A group of containers that run together on one node and share an IP address and volumes. Pods are usually created by a workload resource, such as a Deployment.',
    {
      spec: 'Desired state of the pod: its containers, volumes and scheduling requirements.',
      status: 'Last reported state of the pod. It can lag behind the actual state.',
    },
  ],
  PodSpec: [
    'The desired state of a pod. Most fields are immutable once the pod exists. Exceptions include container images, tolerations, activeDeadlineSeconds and, through the resize subresource, resources.',
    {
      evictionResponders: 'Controllers that take part in evicting the pod. The feature is off, so the API server drops this field.',

      volumes: "Volumes that the pod's containers can mount by name.",
      initContainers:
        'Containers that run to completion, one at a time, before the app containers start. An init container with restartPolicy Always is a sidecar, which keeps running alongside the app containers.',
      containers: 'App containers of the pod. At least one is required. You cannot add or remove containers in an existing pod.',
      ephemeralContainers:
        'Temporary containers for troubleshooting a running pod. You can add them only through the ephemeralcontainers subresource, for example with `kubectl debug`.',
      restartPolicy: 'When the kubelet restarts a container that has exited: Always (default), OnFailure or Never.',
      terminationGracePeriodSeconds:
        'Seconds that the containers have to shut down gracefully before they are killed. 0 kills them immediately. Defaults to 30.',
      activeDeadlineSeconds:
        'Maximum time that the pod can run, in seconds from its start time. After this deadline, the kubelet stops the pod and marks it as failed.',
      dnsPolicy:
        "How the pod resolves DNS names. ClusterFirst (default) uses the cluster DNS, and ClusterFirstWithHostNet does the same for pods that set hostNetwork. Default uses the node's DNS settings, and None uses only dnsConfig.",
      nodeSelector: 'Labels that a node must have for the pod to be scheduled on it.',
      serviceAccountName: 'Name of the ServiceAccount that the pod runs as. Defaults to "default".',
      serviceAccount: 'Deprecated alias of serviceAccountName.',
      automountServiceAccountToken:
        "Whether to mount a ServiceAccount token in the pod's containers. Overrides the setting on the ServiceAccount.",
      nodeName:
        'Name of the node that the pod is assigned to. The scheduler normally sets this field. If you set it yourself, the pod bypasses the scheduler.',
      podNetwork:
        'Whether the pod is attached to the pod network. The feature is off, so the API server drops Default and rejects Isolated.',
      hostNetwork:
        "Whether the pod uses the node's network namespace, so that its containers listen directly on the node's ports. Defaults to false.",
      hostPID:
        "Whether the pod uses the node's process ID namespace, so that its containers can see all processes on the node. Defaults to false.",
      hostIPC: "Whether the pod uses the node's IPC namespace, which includes shared memory and semaphores. Defaults to false.",
      shareProcessNamespace:
        "Whether the pod's containers share one process namespace, so that they can see and signal each other's processes. Cannot be combined with hostPID. Defaults to false.",
      securityContext:
        "Security settings for all containers in the pod, such as user and group IDs. A container's own securityContext takes precedence.",
      imagePullSecrets: "Secrets in the pod's namespace that hold credentials for pulling images from private registries.",
      hostname: 'Hostname of the pod. Defaults to the name of the pod.',
      subdomain:
        "Subdomain in the pod's fully qualified domain name, HOSTNAME.SUBDOMAIN.NAMESPACE.svc.CLUSTER-DOMAIN. The name resolves only if the namespace has a headless Service named after the subdomain.",
      affinity: 'Scheduling rules that attract the pod to certain nodes, or place it near or away from other pods.',
      schedulerName: 'Name of the scheduler that assigns the pod to a node. Defaults to "default-scheduler".',
      tolerations: 'Tolerations that allow the pod to run on nodes with matching taints.',
      hostAliases: "Entries to add to the pod's /etc/hosts file.",
      priorityClassName: "Name of the PriorityClass that sets the pod's priority. The highest built-in class is system-node-critical.",
      priority:
        'Priority of the pod. A pod can preempt pods that have a lower value. The API server sets this field from priorityClassName.',
      dnsConfig: 'DNS servers, search domains and resolver options to add to the settings from dnsPolicy.',
      readinessGates: 'Additional pod conditions that must be True before the pod is Ready. All containers must also be ready.',
      runtimeClassName:
        'Name of the RuntimeClass that selects the container runtime configuration for the pod. If unset, the default runtime handler is used.',
      enableServiceLinks:
        "Whether containers receive environment variables with the addresses of the Services in the pod's namespace. Defaults to true.",
      preemptionPolicy:
        'Whether the pod can preempt other pods when no node has room for it. PreemptLowerPriority (default) preempts pods with a lower priority. Never makes the pod wait.',
      overhead:
        "Resources that the container runtime needs for the pod, in addition to the containers' requests. The API server sets this field from the RuntimeClass.",
      topologySpreadConstraints:
        'Rules for spreading related pods across topology domains, such as zones or nodes. The scheduler applies all of them.',
      setHostnameAsFQDN: "Whether the pod's hostname is its fully qualified domain name instead of the short name. Defaults to false.",
      os: "Operating system that the pod's containers require. If set, the pod cannot use fields that are specific to another operating system.",
      hostUsers:
        "Whether the pod uses the node's user namespace. If false, the pod gets its own user namespace, so root in a container is unprivileged on the node. Defaults to true.",
      schedulingGates: 'Gates that block scheduling until all of them are removed. You can add gates only when you create the pod.',
      resourceClaims:
        'ResourceClaims that must be allocated before the pod can start. Containers refer to them by name in resources.claims.',
      resources: 'Pod-level requests and limits, which all containers in the pod share. Only CPU, memory and huge pages are supported.',
      hostnameOverride:
        "Hostname that processes in the pod see. It takes precedence over hostname and subdomain, but does not change the pod's DNS records.",
      schedulingGroup: 'Group of pods that this pod is scheduled together with. Immutable.',
    },
  ],
  PodStatus: [
    'The observed state of a pod. The kubelet reports most of these fields.',
    {
      volumeStatuses: "Health and mount state of the pod's volumes on the node. The feature is off, so the API server drops this field.",

      observedGeneration: 'The metadata.generation that this status reflects.',
      phase:
        "Stage of the pod's lifecycle: Pending (not yet scheduled or started), Running, Succeeded (all containers exited successfully), Failed (all containers exited and at least one failed) or Unknown (the node is unreachable).",
      conditions: 'Conditions of the pod, such as PodScheduled, Initialized, ContainersReady and Ready.',
      message: "Human-readable explanation of the pod's state.",
      reason: "Machine-readable reason for the pod's state, such as Evicted.",
      nominatedNodeName:
        'Node on which the scheduler expects to place the pod, for example after preempted pods terminate. The pod can still be scheduled on another node.',
      hostIP: "IP address of the pod's node. Empty until the pod is assigned to a node.",
      hostIPs: "IP addresses of the pod's node. The first entry matches hostIP.",
      podIP: 'IP address of the pod, which other pods in the cluster can reach. Empty until an address is allocated.',
      podIPs: 'IP addresses of the pod, at most one per IP family. The first entry matches podIP.',
      startTime: 'Time when the kubelet accepted the pod, before it pulled any images.',
      initContainerStatuses: 'Status of each init container.',
      containerStatuses: 'Status of each app container.',
      qosClass:
        'Quality of service class, derived from requests and limits: Guaranteed, Burstable or BestEffort. BestEffort pods are usually evicted first when a node is low on memory.',
      ephemeralContainerStatuses: 'Status of each ephemeral container.',
      resize: 'Progress of an in-place resize. Deprecated: use the PodResizePending and PodResizeInProgress conditions.',
      resourceClaimStatuses: 'ResourceClaims that were generated for the entries in spec.resourceClaims.',
      extendedResourceClaimStatus:
        "ResourceClaim that was generated for the pod's extended resources that a dynamic resource allocation (DRA) driver provides.",
      allocatedResources: 'Total resource requests that the node has allocated to the pod.',
      resources: 'Pod-level requests and limits that are currently in effect.',
      extraNodeAllocatableResources:
        'Node allocatable resources, such as CPU and memory, that the pod received through ResourceClaims. The feature is off, so the API server drops this field.',
    },
  ],
  PodCondition: [
    'A status condition of a pod, such as Ready.',
    {
      ...condition,
      lastProbeTime: 'Time when the condition was last checked.',
      observedGeneration: 'The metadata.generation that this condition reflects.',
    },
  ],
  PodTemplate: [
    'A pod template that is stored as a separate object. Workload resources embed their templates instead.',
    { template: 'Metadata and spec of the pods to create from this template.' },
  ],
  PodTemplateSpec: [
    'A template from which a controller creates pods.',
    {
      metadata: 'Labels and annotations for each pod that is created from the template.',
      spec: 'Spec for each pod that is created from the template.',
    },
  ],
  PodIP: ['An IP address of a pod.', { ip: 'IPv4 or IPv6 address of the pod.' }],
  HostIP: ['An IP address of a node.', { ip: 'IPv4 or IPv6 address of the node.' }],
  HostAlias: [
    "An entry in a pod's /etc/hosts file.",
    { ip: 'IP address that the hostnames resolve to.', hostnames: 'Hostnames that resolve to the IP address.' },
  ],
  PodOS: ['The operating system of a pod.', { name: 'Name of the operating system: linux or windows.' }],
  PodReadinessGate: [
    'An additional condition that must be True for a pod to be Ready.',
    { conditionType: "Type of the condition in the pod's status.conditions. An external controller sets this condition." },
  ],
  PodSchedulingGate: ['A gate that prevents a pod from being scheduled.', { name: 'Name of the gate. Must be unique within the pod.' }],
  PodSchedulingGroup: [
    'A reference to a group of pods that are scheduled together.',
    { podGroupName: 'Name of the PodGroup that the pod belongs to, in the same namespace.' },
  ],
  PodDNSConfig: [
    'DNS settings that are merged with the settings from dnsPolicy.',
    {
      nameservers: 'IP addresses of DNS servers to add after the servers from dnsPolicy. A pod can use at most 3 servers in total.',
      searches: 'DNS search domains to add after the domains from dnsPolicy.',
      options: 'Resolver options. Each one replaces any option of the same name from dnsPolicy.',
    },
  ],
  PodDNSConfigOption: [
    'A DNS resolver option, as in resolv.conf.',
    { name: 'Name of the option, such as ndots.', value: 'Value of the option, if it takes one.' },
  ],
  PodResourceClaim: [
    'A ResourceClaim that a pod needs. Set either resourceClaimName or resourceClaimTemplateName.',
    {
      name: "Name that the pod's containers use to refer to this ResourceClaim.",
      resourceClaimName: "Name of an existing ResourceClaim in the pod's namespace.",
      resourceClaimTemplateName:
        "Name of a ResourceClaimTemplate in the pod's namespace. The pod gets its own ResourceClaim from the template, which is deleted with the pod.",
    },
  ],
  PodResourceClaimStatus: [
    "The ResourceClaim that was generated for an entry in a pod's spec.resourceClaims.",
    {
      name: 'Name of the entry in spec.resourceClaims.',
      resourceClaimName: 'Name of the generated ResourceClaim. Unset if none was needed.',
    },
  ],
  PodExtendedResourceClaimStatus: [
    "The ResourceClaim that was generated for a pod's extended resource requests.",
    {
      requestMappings: "Mapping from each container's extended resources to requests in the ResourceClaim.",
      resourceClaimName: 'Name of the generated ResourceClaim.',
    },
  ],
  ContainerExtendedResourceRequest: [
    'Maps an extended resource of a container to a request in a ResourceClaim.',
    {
      containerName: 'Name of the container that requests the extended resource.',
      resourceName: 'Name of the extended resource, such as example.com/gpu.',
      requestName: 'Name of the corresponding request in the ResourceClaim.',
    },
  ],
  ExtraNodeAllocatableResource: [
    'The node allocatable resources that a pod or one of its containers receives through devices.',
    {
      containerName: 'Name of the container. The entry with an empty name is required, and has the totals of the pod.',
      requests: 'Amounts that are added to the requests. Each must be at most its limit.',
      limits: 'Amounts that are added to the limits.',
    },
  ],
  Binding: ["Assigns a pod to a node. A scheduler sends it to the pod's binding subresource.", { target: 'Node to assign the pod to.' }],
  PodSecurityContext: [
    'Security settings for all containers and volumes of a pod.',
    {
      seLinuxOptions: "SELinux label for the pod's containers. If unset, the container runtime assigns a random label to each container.",
      windowsOptions: "Windows-specific security settings for the pod's containers.",
      runAsUser: 'User ID (UID) that container processes run as. Defaults to the user that the image specifies.',
      runAsGroup: "Primary group ID (GID) of container processes. If unset, the container runtime's default applies.",
      runAsNonRoot: 'If true, the kubelet does not start any container that would run as root (UID 0).',
      supplementalGroups: 'Additional group IDs for container processes.',
      supplementalGroupsPolicy:
        "Whether processes also get the groups that the image's /etc/group lists for the user. Merge (default) includes these groups, and Strict excludes them.",
      fsGroup:
        'Group ID that owns the files in volumes that support ownership management, including new files. Container processes get it as a supplemental group.',
      sysctls: 'Namespaced kernel parameters to set for the pod.',
      fsGroupChangePolicy:
        "When to apply fsGroup to the files in a volume. Always (default) applies it on every mount. OnRootMismatch applies it only if the owner or permissions of the volume's root directory do not match.",
      seccompProfile: "Seccomp profile that restricts the system calls of the pod's containers.",
      appArmorProfile: "AppArmor profile for the pod's containers.",
      seLinuxChangePolicy:
        "How the SELinux label is applied to the pod's volumes. Recursive relabels every file. MountOption sets the label with a mount option, on volumes that support it.",
    },
  ],
  Sysctl: [
    'A kernel parameter and its value.',
    { name: 'Name of the kernel parameter, such as net.ipv4.tcp_syncookies.', value: 'Value to set the kernel parameter to.' },
  ],
  SELinuxOptions: [
    'The parts of an SELinux label.',
    {
      user: 'User part of the SELinux label.',
      role: 'Role part of the SELinux label.',
      type: 'Type part of the SELinux label.',
      level: 'Level part of the SELinux label.',
    },
  ],
  SecurityProfileOCI: [
    'A security profile in an OCI registry.',
    {
      ref: 'Reference to the profile, with a digest and without a tag.',
      baseProfile: 'Profile on the node that is combined with this one.',
    },
  ],
  SecurityProfileOCIBase: [
    'A profile on the node that is combined with a profile from an OCI registry.',
    {
      type: 'Source of the profile: RuntimeDefault or Localhost.',
      localhostProfile: "Path of the profile, relative to the kubelet's seccomp directory. Required if type is Localhost.",
    },
  ],
  SeccompProfile: [
    'A seccomp profile, which restricts the system calls that a container can make.',
    {
      oci: 'Profile in an OCI registry, for the type OCI. The feature is off, so the API server rejects this field and that type.',
      type: "Source of the profile: RuntimeDefault (the container runtime's profile), Localhost (a file on the node) or Unconfined (no restrictions).",
      localhostProfile:
        "Path of the profile, relative to the kubelet's seccomp directory. Required if type is Localhost, and not allowed otherwise.",
    },
  ],
  AppArmorProfile: [
    'An AppArmor profile, which restricts the access of a container.',
    {
      type: "Source of the profile: RuntimeDefault (the container runtime's profile), Localhost (a profile loaded on the node) or Unconfined (no restrictions).",
      localhostProfile: 'Name of a profile that is loaded on the node. Required if type is Localhost, and not allowed otherwise.',
    },
  ],
  WindowsSecurityContextOptions: [
    'Security settings for Windows containers.',
    {
      gmsaCredentialSpecName: 'Name of the credential spec for a Group Managed Service Account (GMSA).',
      gmsaCredentialSpec: 'Contents of the GMSA credential spec. The GMSA admission webhook fills in this field.',
      runAsUserName: 'Windows user that container processes run as. Defaults to the user that the image specifies.',
      hostProcess:
        'Whether to run as a HostProcess container, directly on the node. All containers in the pod must use the same value. If true, the pod must also set hostNetwork.',
    },
  ],
  EvictionResponder: [
    'A controller that takes part in evicting a pod.',
    { name: 'Domain-prefixed name of the controller.', priority: 'Priority that determines the order in which the controllers act.' },
  ],
})
