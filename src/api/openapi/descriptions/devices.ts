/** Describes the resource.k8s.io API group: dynamic resource allocation (KEP-4381). */
import type { Descriptions } from './description.js'

const driver = 'Name of the dynamic resource allocation (DRA) driver.'
const pool = 'Name of the resource pool that contains the device.'
const device = 'Name of the device within its pool.'
const selectors = 'Selectors that a device must all match.'
const tolerations = 'Tolerations that allow devices with matching taints to be allocated.'
const bindingConditions =
  "Condition types that must all be True in the device's entry in the ResourceClaim status before the pod is bound to a node."
const bindingFailureConditions =
  "Condition types that indicate a binding failure. If any of them is True in the device's entry in the ResourceClaim status, the pod is not bound."
const request = {
  deviceClassName: 'Name of the DeviceClass to allocate devices from.',
  selectors,
  allocationMode:
    'How many devices to allocate. ExactCount (default) allocates the number in count. All allocates every matching device that the node can access.',
  count: 'Number of devices to allocate if allocationMode is ExactCount. Defaults to 1.',
  tolerations,
  capacity:
    'Capacity that the request needs from each device. On a device that allows multiple allocations, the request consumes this amount.',
}
const opaque = 'Driver-specific configuration, which Kubernetes passes to the driver without interpreting it.'
const requests = 'Names of the requests that this entry applies to. If empty, it applies to all requests in the ResourceClaim.'

export const devices = (): Descriptions => ({
  ResourceClaim: [
    'A request for devices, such as GPUs, through dynamic resource allocation (DRA). Pods refer to a ResourceClaim to use its devices.',
    { spec: 'Devices to allocate, and their configuration. Immutable.', status: 'Allocated devices, and the pods that can use them.' },
  ],
  ResourceClaimSpec: ['The desired state of a ResourceClaim.', { devices: 'Device requests, with their constraints and configuration.' }],
  ResourceClaimTemplate: [
    'A template from which a separate ResourceClaim is created for each pod that refers to it.',
    { spec: 'Metadata and spec of the generated ResourceClaims. Immutable.' },
  ],
  ResourceClaimTemplateSpec: [
    'The contents of the ResourceClaims that a template generates.',
    { metadata: 'Labels and annotations for each generated ResourceClaim.', spec: 'Spec for each generated ResourceClaim.' },
  ],
  DeviceClaim: [
    'The devices that a ResourceClaim requests.',
    {
      requests: 'Requests for devices. The ResourceClaim is allocated only if all requests can be satisfied.',
      constraints: 'Constraints that the allocated devices must satisfy as a set.',
      config: 'Configuration to pass to the drivers of the allocated devices.',
    },
  ],
  DeviceRequest: [
    'A request for one or more devices. Set either exactly or firstAvailable.',
    {
      name: 'Name that containers, constraints and configuration entries use to refer to the request.',
      exactly: 'Devices to allocate, with no alternatives.',
      firstAvailable: 'Alternative subrequests, in order of preference. The scheduler uses the first one that it can satisfy.',
    },
  ],
  ExactDeviceRequest: [
    'A request for devices of one DeviceClass.',
    {
      derivedAttributes: 'Attributes that are computed for use in constraints. The feature is off, so the API server drops this field.',

      ...request,
      adminAccess:
        'Whether to request administrative access, for example to monitor devices that other pods use. Allowed only in namespaces that have the label resource.kubernetes.io/admin-access: "true".',
    },
  ],
  DeviceSubRequest: [
    'One of the alternatives in a device request.',
    {
      derivedAttributes: 'Attributes that are computed for use in constraints. The feature is off, so the API server drops this field.',
      name: 'Name of the subrequest. Other fields refer to it as REQUEST/SUBREQUEST.',
      ...request,
    },
  ],
  DeviceSelector: ['A criterion for selecting devices.', { cel: 'Selects devices with a Common Expression Language (CEL) expression.' }],
  CELDeviceSelector: [
    'A CEL expression that is evaluated for each candidate device.',
    { expression: 'CEL expression that returns true for matching devices, such as device.attributes["gpu.example.com"].model == "a1".' },
  ],
  CapacityRequirements: [
    'The capacity that a request needs from a device.',
    { requests: 'Required amount of each capacity, by capacity name.' },
  ],
  DeviceConstraint: [
    'A constraint on a set of allocated devices. Set either matchAttribute or distinctAttribute.',
    {
      requests,
      matchAttribute:
        'Attribute that must have the same value on all the devices, such as gpu.example.com/numa. Lists must all have a value in common.',
      distinctAttribute: 'Attribute that must have a different value on each device. No two lists can have a value in common.',
    },
  ],
  DeviceClaimConfiguration: ['Device configuration that a ResourceClaim specifies.', { requests, opaque }],
  DeviceClassConfiguration: ['Device configuration that a DeviceClass specifies.', { opaque }],
  DeviceAllocationConfiguration: [
    'Device configuration that applies to an allocation.',
    { source: 'Origin of the configuration: FromClass for a DeviceClass, or FromClaim for the ResourceClaim.', requests, opaque },
  ],
  OpaqueDeviceConfiguration: [
    'Configuration in a format that the driver defines.',
    { driver, parameters: 'Configuration parameters for the driver, as arbitrary JSON of at most 10 KiB.' },
  ],
  DeviceClass: [
    'A category of devices that ResourceClaims can request. An administrator or a driver creates it.',
    { spec: 'Devices that belong to the class, and their configuration.' },
  ],
  DeviceClassSpec: [
    'The device selectors and configuration of a DeviceClass.',
    {
      selectors,
      config: 'Configuration to pass to the driver for every device that is allocated through this class.',
      extendedResourceRequest:
        'Additional settings for requests that are made through the extended resource. The feature is off, so the API server drops this field.',
      extendedResourceName:
        'Extended resource name, such as example.com/gpu, that containers can use to request devices of this class without a ResourceClaim of their own.',
    },
  ],
  ExtendedResourceRequest: [
    'Settings for the device requests that are generated for an extended resource.',
    { capacity: 'Capacity that each request needs from its device.' },
  ],
  ResourceClaimStatus: [
    'The observed state of a ResourceClaim.',
    {
      allocation: 'Devices that are allocated to the ResourceClaim. Unset until allocation succeeds.',
      reservedFor: 'Consumers, usually pods, that are allowed to use the ResourceClaim. The list can have at most 256 entries.',
      devices: 'Status of each allocated device, as reported by its driver.',
    },
  ],
  ResourceClaimConsumerReference: [
    'A reference to a consumer of a ResourceClaim, in the same namespace.',
    {
      apiGroup: 'API group of the consumer. Empty for the core group.',
      resource: 'Resource type of the consumer, such as pods.',
      name: 'Name of the consumer.',
      uid: 'UID of the consumer.',
    },
  ],
  AllocationResult: [
    'The result of allocating a ResourceClaim.',
    {
      devices: 'Allocated devices and their configuration.',
      nodeSelector: 'Nodes that can access the allocated devices. If unset, all nodes can access them.',
      allocationTimestamp: 'Time when the devices were allocated.',
    },
  ],
  DeviceAllocationResult: [
    'The devices and configuration of an allocation.',
    {
      results: 'Allocated devices, with one entry for each device.',
      config: 'Configuration from the DeviceClasses, followed by configuration from the ResourceClaim.',
    },
  ],
  DeviceRequestAllocationResult: [
    'One device that is allocated for a request.',
    {
      skipNodeOperations: 'Driver calls that the kubelet skips for the device, as its ResourceSlice listed them at the time of allocation.',
      consumedCounters:
        'Amounts that the allocation consumes from shared counters. The feature is off, so the API server drops this field.',
      request: 'Name of the request that the device was allocated for. For a subrequest, the name has the form REQUEST/SUBREQUEST.',
      driver,
      pool,
      device,
      adminAccess: 'Whether the device was allocated for administrative access.',
      tolerations: 'Tolerations that the request had when the device was allocated.',
      bindingConditions,
      bindingFailureConditions,
      shareID: 'ID of this share of a device that allows multiple allocations.',
      consumedCapacity: "Amount of each of the device's capacities that this share consumes.",
    },
  ],
  AllocatedDeviceStatus: [
    'The status of an allocated device, as reported by its driver.',
    {
      driver,
      pool,
      device,
      shareID: 'ID of this share of a device that allows multiple allocations.',
      conditions: 'Conditions of the device, such as Ready.',
      data: 'Arbitrary driver-specific data about the device.',
      networkData: 'Network details, if the device is a network interface.',
    },
  ],
  NetworkDeviceData: [
    'The details of an allocated network interface.',
    {
      interfaceName: 'Name of the network interface in the pod.',
      ips: 'IP addresses of the interface, each with its prefix length, such as 192.0.2.5/24.',
      hardwareAddress: 'Hardware address of the interface, such as its MAC address.',
    },
  ],
  ResourceSlice: [
    'Publishes some or all of the devices in a resource pool. The dynamic resource allocation (DRA) driver creates and updates it.',
    { spec: 'Devices that the driver publishes, and the nodes that can access them.' },
  ],
  ResourceSliceSpec: [
    'The contents of a ResourceSlice. Specify node access with exactly one field: allNodes, nodeName, nodeSelector or perDeviceNodeSelection.',
    {
      partitionTypeAttribute:
        'Attribute that names the partition type of a device. The feature is off, so the API server drops this field.',

      skipNodeOperations:
        'Driver calls that the kubelet skips for the devices: NodeUnprepareResources, with or without NodePrepareResources, or * for all. Such devices are allocated only on nodes that declare the DRAOptionalNodeOperations feature.',
      driver: `${driver} Immutable.`,
      pool: 'Resource pool that the slice belongs to.',
      nodeName: 'Name of the only node that can access the devices in the slice.',
      nodeSelector: 'Selects the nodes that can access the devices in the slice.',
      allNodes: 'Whether all nodes can access the devices in the slice.',
      devices: 'Devices in the slice. The limit is 128 devices, or 64 if any device has taints, consumes counters or has a list attribute.',
      perDeviceNodeSelection: 'Whether each device specifies its own nodeName, nodeSelector or allNodes.',
      sharedCounters: 'Counter sets that the devices in the pool consume from. Cannot be combined with devices in the same slice.',
    },
  ],
  ResourcePool: [
    'A pool of devices, which can span several ResourceSlices.',
    {
      name: 'Name of the pool. Drivers often name a pool after the node that hosts its devices.',
      generation: 'Counter that the driver increases when the pool changes. Only slices with the highest generation are used.',
      resourceSliceCount: 'Total number of ResourceSlices in this generation of the pool.',
    },
  ],
  Device: [
    'A device that can be allocated to a ResourceClaim.',
    {
      nodeAllocatableResources:
        'Node resources, such as memory, that the device uses. The feature is off, so the API server drops this field.',

      name: 'Name of the device. Must be unique within the pool.',
      attributes: 'Attributes of the device, which selectors and constraints can match.',
      capacity: 'Capacities of the device, such as its amount of memory.',
      consumesCounters: "Amounts that the device consumes from the pool's shared counters while it is allocated.",
      nodeName: 'Name of the only node that can access the device. Requires perDeviceNodeSelection.',
      nodeSelector: 'Selects the nodes that can access the device. Requires perDeviceNodeSelection.',
      allNodes: 'Whether all nodes can access the device. Requires perDeviceNodeSelection.',
      taints: 'Taints of the device. They repel requests that have no matching toleration.',
      bindsToNode: 'Whether an allocation of the device can be used only on the node that the scheduler chose when allocating it.',
      bindingConditions,
      bindingFailureConditions,
      allowMultipleAllocations: 'Whether several requests can share the device.',
    },
  ],
  DeviceAttribute: [
    'The value of a device attribute. Set exactly one field.',
    {
      int: 'Integer value of the attribute.',
      bool: 'Boolean value of the attribute.',
      string: 'String value of the attribute, at most 64 characters long.',
      version: 'Semantic version value of the attribute, such as 1.2.3.',
      ints: 'Value of the attribute as a list of integers.',
      bools: 'Value of the attribute as a list of booleans.',
      strings: 'Value of the attribute as a list of strings, each at most 64 characters long.',
      versions: 'Value of the attribute as a list of semantic versions.',
    },
  ],
  DeviceCapacity: [
    'One capacity of a device, such as its memory.',
    {
      value: 'Total amount of the capacity that the device has.',
      requestPolicy: 'Amounts of the capacity that one request can consume. Requires allowMultipleAllocations.',
    },
  ],
  CapacityRequestPolicy: [
    'Controls how requests consume the capacity of a shared device.',
    {
      default: 'Amount that a request consumes if it does not specify this capacity.',
      validValues: 'Amounts that a request can consume, in ascending order. A request is rounded up to the next amount in the list.',
      validRange: 'Range of amounts that a request can consume. Cannot be combined with validValues.',
    },
  ],
  CapacityRequestPolicyRange: [
    'The range of capacity that one request can consume.',
    {
      min: 'Smallest amount that a request can consume.',
      max: 'Largest amount that a request can consume.',
      step: 'Increment between valid amounts, starting from min. A request is rounded up to the next valid amount.',
    },
  ],
  CounterSet: [
    'A named set of counters that the devices in a pool share.',
    { name: 'Name of the counter set. Must be unique within the pool.', counters: 'Available amount of each counter, by counter name.' },
  ],
  Counter: [
    'An amount of a resource that devices share.',
    {
      value: 'Amount of the counter.',
      consumptionPolicy: 'Amounts of the counter that one request can consume. The feature is off, so the API server drops this field.',
    },
  ],
  CounterRequirement: [
    'The amount that a device consumes from one counter.',
    {
      value: 'Fixed amount to consume.',
      valueFrom: 'Source of an amount that depends on the request. The feature is off, so the API server drops this field.',
    },
  ],
  CounterValueFrom: [
    'Takes the consumed amount of a counter from a request.',
    { capacityName: 'Name of the requested capacity whose amount is consumed.' },
  ],
  CounterSetConsumption: [
    'The amounts that an allocation consumes from one counter set.',
    { counterSet: 'Name of the counter set.', counters: 'Consumed amount of each counter, by counter name.' },
  ],
  DeviceCounterConsumption: [
    'The amounts that a device consumes from one counter set.',
    {
      compatibilityGroups: 'Groups of devices that can share the counter set. The feature is off, so the API server drops this field.',

      counterSet: 'Name of the counter set to consume from.',
      counters: 'Amount that the device consumes from each counter, by counter name.',
    },
  ],
  DeviceTaint: [
    'A mark on a device that repels requests without a matching toleration.',
    {
      key: 'Key of the taint.',
      value: 'Optional value of the taint.',
      effect:
        'Effect on ResourceClaims that do not tolerate the taint. NoSchedule blocks new allocations, and NoExecute also evicts pods that use the device. None is informational only.',
      timeAdded: 'Time when the taint was added to the device.',
    },
  ],
  DeviceToleration: [
    'Allows a request to use devices that have a matching taint.',
    {
      key: 'Taint key to tolerate. An empty key matches all keys and requires the Exists operator.',
      operator: "How to compare the taint's value. Equal (default) requires the same value, and Exists accepts any value.",
      value: 'Taint value to compare with. Must be empty if operator is Exists.',
      effect: 'Taint effect to tolerate, such as NoSchedule or NoExecute. An empty value matches all effects.',
      tolerationSeconds:
        'Seconds that pods can keep using the device after a matching NoExecute taint is added. If unset, they are never evicted.',
    },
  ],
  DeviceDerivedAttribute: [
    'An attribute that is computed from the attributes of a device.',
    { name: 'Name by which constraints refer to the attribute.', expression: 'CEL expression that computes the value.' },
  ],
  DeviceTaintRule: [
    'Adds a taint to the selected devices, as if their driver had published it.',
    { spec: 'The taint and the devices that get it.', status: 'Progress of the evictions that the rule causes.' },
  ],
  DeviceTaintRuleSpec: [
    'A taint and the devices that get it.',
    {
      deviceSelector:
        'Devices to taint. An omitted selector matches none. An empty selector matches every device, but is deprecated in favor of all.',
      taint: 'Taint to add to the devices.',
    },
  ],
  DeviceTaintRuleStatus: [
    'The observed state of a DeviceTaintRule.',
    { conditions: 'Conditions of the rule. EvictionInProgress is True while pods remain to be evicted.' },
  ],
  DeviceTaintSelector: [
    'Selects the devices that match every field that is set.',
    {
      all: 'Whether to select every device in the cluster. If set, it must be true, and the other fields must be unset.',
      driver: 'Name of the driver.',
      pool: 'Name of the pool.',
      device: 'Name of the device.',
    },
  ],
  NodeAllocatableMapping: [
    'Maps a device allocation to an amount of a node resource.',
    {
      capacityKey: 'Device capacity whose consumed amount is charged to the node.',
      capacityMultiplier: 'Factor for the consumed capacity.',
      deviceMultiplier: 'Amount for each allocated device.',
    },
  ],
  NodeAllocatableOverhead: [
    'An amount of a node resource that a device uses in addition.',
    { perPod: 'Amount for each pod.', perContainer: 'Amount for each container that uses the device.' },
  ],
  NodeAllocatableResource: [
    'The use of one node resource by a device.',
    { mapping: 'Amount that the device stands for.', overhead: 'Amount that the device uses in addition.' },
  ],
})
