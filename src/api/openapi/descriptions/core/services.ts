import type { Descriptions } from '../description.js'

const protocol = 'Protocol of the port: TCP, UDP or SCTP.'

export const services = (): Descriptions => ({
  Service: [
    'A stable DNS name and IP address for a set of pods. Traffic to the Service is forwarded to one of its ready pods.',
    {
      spec: 'Pods that the Service selects, and how it exposes them.',
      status: 'Observed state of the Service, including the addresses of its load balancer.',
    },
  ],
  ServiceSpec: [
    'The desired state of a Service.',
    {
      ports: 'Ports that the Service exposes.',
      selector: 'Labels of the pods that receive traffic from the Service. If unset, you must manage the EndpointSlices yourself.',
      clusterIP:
        'Virtual IP address of the Service in the cluster. Allocated automatically if unset. None creates a headless Service, which is not proxied and whose DNS name resolves to the pod IPs.',
      clusterIPs: 'Cluster IP addresses of the Service, at most one per IP family. The first entry matches clusterIP.',
      type: 'How the Service is exposed. ClusterIP (default) is reachable only in the cluster, NodePort adds a port on every node, and LoadBalancer also adds an external load balancer. ExternalName is only a DNS alias.',
      externalIPs:
        'Additional IP addresses on which nodes accept traffic for the Service. You must route these addresses to the nodes yourself.',
      sessionAffinity:
        'Whether connections from one client go to the same pod. ClientIP identifies clients by IP address, and None (default) disables session affinity.',
      loadBalancerIP:
        "IP address to request for the load balancer. Deprecated, and ignored by many implementations: use your load balancer's annotations instead.",
      loadBalancerSourceRanges:
        'Client IP ranges, in CIDR notation, that can access the load balancer. Ignored if the load balancer does not support this restriction.',
      externalName: 'DNS name that the cluster DNS returns as a CNAME record for the Service. Used only if type is ExternalName.',
      externalTrafficPolicy:
        "How nodes route external traffic. Cluster (default) uses all ready endpoints. Local uses only endpoints on the node that received the traffic, which preserves the client's IP address.",
      healthCheckNodePort:
        'Node port on which a load balancer can check whether a node has endpoints for the Service. Used only if type is LoadBalancer and externalTrafficPolicy is Local.',
      publishNotReadyAddresses:
        'Whether to treat all pods of the Service as ready in its endpoints and DNS records, even if they are not ready. Defaults to false.',
      sessionAffinityConfig: 'Settings for session affinity, such as its timeout.',
      ipFamilies: 'IP families of the Service: IPv4, IPv6 or both. The first entry is the primary family.',
      ipFamilyPolicy:
        'Whether the Service is dual-stack. SingleStack (default) uses one IP family. PreferDualStack uses both if the cluster supports them, and RequireDualStack fails if it does not.',
      allocateLoadBalancerNodePorts:
        'Whether to allocate node ports for a LoadBalancer Service. Set it to false if the load balancer routes directly to pods. Defaults to true.',
      loadBalancerClass:
        "Load balancer implementation to use instead of the cloud provider's default. Allowed only if type is LoadBalancer. Immutable once set.",
      internalTrafficPolicy:
        "How nodes route traffic from inside the cluster. Cluster (default) uses all ready endpoints. Local uses only endpoints on the client's node, and drops the traffic if there are none.",
      trafficDistribution:
        'Preference for endpoints that are close to the client: PreferSameZone or PreferSameNode. PreferClose is a deprecated alias of PreferSameZone. If unset, traffic is spread across all endpoints.',
    },
  ],
  ServicePort: [
    'A port that a Service exposes.',
    {
      name: 'Name of the port, which EndpointSlices and Ingresses refer to. Required if the Service has more than one port.',
      protocol: 'Protocol of the port: TCP (default), UDP or SCTP.',
      appProtocol:
        'Application protocol of the port, such as kubernetes.io/h2c. This is a hint for proxies and load balancers that understand the protocol.',
      port: 'Port number that clients of the Service connect to.',
      targetPort: 'Number or name of the pod port that receives the traffic. Defaults to the value of port.',
      nodePort: 'Port on every node that exposes a NodePort or LoadBalancer Service. Allocated automatically if unset.',
    },
  ],
  ServiceStatus: [
    'The observed state of a Service.',
    {
      loadBalancer: "Status of the Service's load balancer, if it has one.",
      conditions: 'Conditions that controllers report for the Service.',
    },
  ],
  LoadBalancerStatus: ['The status of a load balancer.', { ingress: 'Addresses at which clients can reach the load balancer.' }],
  LoadBalancerIngress: [
    'One address of a load balancer.',
    {
      ip: 'IP address of the load balancer.',
      hostname: 'DNS name of the load balancer, for load balancers that have no fixed IP address.',
      ipMode:
        "How the load balancer delivers traffic. With VIP (default), packets arrive at nodes with the load balancer's IP as their destination. With Proxy, the destination is a node or pod IP.",
      ports: 'Status of each port of the load balancer.',
    },
  ],
  PortStatus: [
    'The status of one port of a load balancer.',
    {
      port: 'Port number that this status refers to.',
      protocol,
      error: 'Machine-readable problem with the port, as CamelCase or example.com/CamelCase.',
    },
  ],
  SessionAffinityConfig: [
    'The session affinity settings of a Service.',
    { clientIP: 'Settings that apply if sessionAffinity is ClientIP.' },
  ],
  ClientIPConfig: [
    'Settings for session affinity by client IP address.',
    { timeoutSeconds: 'Seconds for which a client stays assigned to the same pod, from 1 to 86400. Defaults to 10800 (3 hours).' },
  ],
  Endpoints: [
    'The network endpoints of a Service. Deprecated: use EndpointSlice, which scales to more endpoints and supports more features.',
    { subsets: 'Groups of addresses that expose the same ports.' },
  ],
  EndpointSubset: [
    'A group of addresses that expose the same ports. Each combination of an address and a port is one endpoint.',
    {
      addresses: 'Addresses that are ready to receive traffic.',
      notReadyAddresses: 'Addresses that are not ready to receive traffic.',
      ports: 'Ports that all addresses in the subset expose.',
    },
  ],
  EndpointAddress: [
    'The address of one endpoint of a Service.',
    {
      ip: 'IP address of the endpoint. Must not be a loopback or link-local address.',
      hostname: "Hostname of the endpoint, which is published under the Service's DNS name.",
      nodeName: 'Name of the node that hosts the endpoint.',
      targetRef: 'Object that provides the endpoint, usually a pod.',
    },
  ],
  EndpointPort: [
    'A port that the endpoints of a Service expose.',
    {
      name: 'Name of the corresponding Service port.',
      port: 'Port number on the endpoints.',
      protocol,
      appProtocol: 'Application protocol of the port, such as kubernetes.io/h2c.',
    },
  ],
})
