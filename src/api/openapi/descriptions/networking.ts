/** Describes the networking and discovery API groups. */
import type { Descriptions } from './description.js'

const protocol = 'Protocol of the port: TCP, UDP or SCTP.'

export const networking = (): Descriptions => ({
  Ingress: [
    'Routes HTTP and HTTPS requests from outside the cluster to Services, by host and path. An Ingress has no effect without an ingress controller.',
    {
      spec: 'Routing rules and TLS settings of the Ingress.',
      status: 'Addresses at which the Ingress is reachable. Set by the ingress controller.',
    },
  ],
  IngressSpec: [
    'The desired state of an Ingress.',
    {
      ingressClassName:
        'Name of the IngressClass, which selects the controller that implements the Ingress. If unset, the default IngressClass is used.',
      defaultBackend: 'Backend for requests that match no rule. Required if there are no rules.',
      tls: 'TLS certificates to serve, and the hosts that each one covers.',
      rules: 'Rules that route requests to backends by host and path. If there are no rules, all requests go to defaultBackend.',
    },
  ],
  IngressRule: [
    'The routing rules for one host.',
    {
      host: 'Hostname that the rule applies to, such as app.example.com or *.example.com. If unset, the rule applies to all hosts.',
      http: 'Routes requests for the host to backends by URL path.',
    },
  ],
  HTTPIngressRuleValue: [
    'The path-based routes of a host.',
    { paths: 'URL paths and their backends. If several paths match a request, the longest one wins.' },
  ],
  HTTPIngressPath: [
    'Routes requests for a URL path to a backend.',
    {
      path: 'URL path to match. Must start with /.',
      pathType:
        'How the path is matched. Exact matches only this path, and Prefix also matches its subpaths by whole path segments. ImplementationSpecific depends on the ingress controller.',
      backend: 'Backend that receives the matching requests.',
    },
  ],
  IngressBackend: [
    'The destination of requests. Set either service or resource.',
    {
      service: "Service in the Ingress's namespace that receives the requests.",
      resource: "Object in the Ingress's namespace to use instead of a Service. The ingress controller must support its kind.",
    },
  ],
  IngressServiceBackend: [
    'A Service port that receives requests from an Ingress.',
    { name: 'Name of the Service.', port: 'Service port to send requests to.' },
  ],
  ServiceBackendPort: [
    'A reference to a port of a Service. Set either name or number.',
    { name: 'Name of the Service port.', number: 'Number of the Service port.' },
  ],
  IngressTLS: [
    'A TLS certificate for a set of hosts.',
    {
      hosts: 'Hosts to serve with the certificate. The certificate must be valid for each of them.',
      secretName: 'Name of the kubernetes.io/tls Secret that holds the certificate and its private key.',
    },
  ],
  IngressStatus: ['The observed state of an Ingress.', { loadBalancer: 'Status of the load balancer that serves the Ingress.' }],
  IngressLoadBalancerStatus: [
    "The status of an Ingress's load balancer.",
    { ingress: 'Addresses at which clients can reach the load balancer.' },
  ],
  IngressLoadBalancerIngress: [
    'One address of a load balancer.',
    {
      ip: 'IP address of the load balancer.',
      hostname: 'DNS name of the load balancer.',
      ports: 'Status of each port of the load balancer.',
    },
  ],
  IngressPortStatus: [
    'The status of one port of a load balancer.',
    {
      port: 'Port number that this status refers to.',
      protocol,
      error: 'Machine-readable problem with the port, as CamelCase or example.com/CamelCase.',
    },
  ],
  IngressClass: [
    'Names the controller that implements a class of Ingresses. To make a class the default, set its ingressclass.kubernetes.io/is-default-class annotation to "true".',
    { spec: 'Controller and parameters of the class.' },
  ],
  IngressClassSpec: [
    'The desired state of an IngressClass.',
    {
      controller: 'Name of the ingress controller that implements the class, such as example.com/ingress. Immutable.',
      parameters: 'Object that holds additional configuration for the controller.',
    },
  ],
  IngressClassParametersReference: [
    'A reference to the object that holds the parameters of an IngressClass.',
    {
      apiGroup: 'API group of the referenced object. Omit it for the core group.',
      kind: 'Kind of the referenced object.',
      name: 'Name of the referenced object.',
      scope: 'Scope of the referenced object: Cluster (default) or Namespace.',
      namespace: 'Namespace of the referenced object. Required if scope is Namespace, and not allowed otherwise.',
    },
  ],
  NetworkPolicy: [
    'Controls the network connections to and from a set of pods. A pod that no NetworkPolicy selects allows all connections.',
    { spec: 'Pods that the policy selects, and the connections that it allows.' },
  ],
  NetworkPolicySpec: [
    'The desired behavior of a NetworkPolicy.',
    {
      podSelector: 'Label selector for the pods that the policy applies to. Leave it empty to select every pod in the same namespace.',
      ingress:
        'Rules for allowed incoming connections. If the list is empty and policyTypes includes Ingress, the policy allows no incoming connections.',
      egress:
        'Rules for allowed outgoing connections. If the list is empty and policyTypes includes Egress, the policy allows no outgoing connections.',
      policyTypes:
        'Directions of traffic that the policy restricts: Ingress, Egress or both. Defaults to Ingress, plus Egress if the policy has egress rules.',
    },
  ],
  NetworkPolicyIngressRule: [
    'Allows incoming connections that match both from and ports.',
    {
      ports: 'Ports of the selected pods that can be reached. If empty, all ports are allowed.',
      from: 'Allowed sources. A connection must match at least one. If empty, all sources are allowed.',
    },
  ],
  NetworkPolicyEgressRule: [
    'Allows outgoing connections that match both to and ports.',
    {
      ports: 'Allowed destination ports. If empty, all ports are allowed.',
      to: 'Allowed destinations. A connection must match at least one. If empty, all destinations are allowed.',
    },
  ],
  NetworkPolicyPeer: [
    'A source or destination of connections. ipBlock cannot be combined with the selectors.',
    {
      podSelector:
        "Label selector for pods. It matches pods in the policy's namespace, or in the namespaces that namespaceSelector matches if that field is set.",
      namespaceSelector:
        'Label selector for namespaces. Without podSelector, all pods in these namespaces match. An empty selector matches all namespaces.',
      ipBlock: 'Range of IP addresses to match, usually outside the cluster.',
    },
  ],
  NetworkPolicyPort: [
    'A port or range of ports to allow.',
    {
      protocol: 'Protocol to allow: TCP (default), UDP or SCTP.',
      port: 'Number or name of the port to allow. If unset, all ports are allowed.',
      endPort: 'Last port of a range that starts at port, inclusive. Requires port to be a number.',
    },
  ],
  IPBlock: [
    'A range of IP addresses, with optional exceptions.',
    {
      cidr: 'IP range to match, in CIDR notation, such as 192.168.1.0/24.',
      except: 'IP ranges to exclude, in CIDR notation. Each must be inside cidr.',
    },
  ],
  IPAddress: [
    'Records that an IP address is allocated, so that it is not allocated twice. The name of the object is the address. The API server manages these objects for Services.',
    { spec: 'Object that the IP address is allocated to.' },
  ],
  IPAddressSpec: ['The allocation of an IP address.', { parentRef: 'Object that uses the IP address, such as a Service.' }],
  ParentReference: [
    'A reference to the object that uses an IP address.',
    {
      group: 'API group of the referenced object. Empty for the core group.',
      resource: 'Resource type of the referenced object, such as services.',
      namespace: 'Namespace of the referenced object.',
      name: 'Name of the referenced object.',
    },
  ],
  ServiceCIDR: [
    "A range of IP addresses from which Services get their cluster IPs. Create more ServiceCIDRs to extend the cluster's initial range.",
    { spec: 'IP ranges of the ServiceCIDR.', status: 'Observed state of the ServiceCIDR, including whether it is ready for use.' },
  ],
  ServiceCIDRSpec: [
    'The desired state of a ServiceCIDR.',
    { cidrs: 'IP ranges for Services, in CIDR notation, at most one per IP family. Existing ranges cannot be changed.' },
  ],
  ServiceCIDRStatus: [
    'The observed state of a ServiceCIDR.',
    { conditions: 'Conditions of the ServiceCIDR. Ready reports whether addresses can be allocated from it.' },
  ],
})

export const discovery = (): Descriptions => ({
  EndpointSlice: [
    'A subset of the network endpoints of a Service. A Service can have any number of EndpointSlices.',
    {
      addressType: 'Type of all addresses in the slice: IPv4, IPv6 or the deprecated FQDN. Immutable.',
      endpoints: 'Endpoints in the slice. The list can have at most 1000 entries.',
      ports: 'Ports that every endpoint in the slice exposes. The list can have at most 100 entries.',
    },
  ],
  Endpoint: [
    'One backend of a Service, usually a pod.',
    {
      addresses: 'Addresses of the endpoint. At least one is required, and clients need to use only the first.',
      conditions: 'Whether the endpoint is ready, serving or terminating.',
      hostname: "Hostname of the endpoint, which is published under the Service's DNS name.",
      targetRef: 'Object that provides the endpoint, usually a pod.',
      deprecatedTopology: 'Deprecated. Use nodeName and zone instead.',
      nodeName: 'Name of the node that hosts the endpoint.',
      zone: 'Name of the zone that contains the endpoint.',
      hints: 'Routing hints that suggest which clients should use the endpoint.',
    },
  ],
  EndpointConditions: [
    'The current state of an endpoint.',
    {
      ready:
        'Whether the endpoint should receive new traffic, which normally means that it is serving and not terminating. Treated as true if unset.',
      serving: 'Whether the endpoint can handle traffic, even if it is terminating. Treated as true if unset.',
      terminating: 'Whether the endpoint is terminating. Treated as false if unset.',
    },
  ],
  EndpointHints: [
    'Hints for topology-aware routing to an endpoint.',
    { forZones: 'Zones whose clients should use the endpoint.', forNodes: 'Nodes whose clients should use the endpoint.' },
  ],
  ForZone: ['A zone whose clients should use an endpoint.', { name: 'Name of the zone.' }],
  ForNode: ['A node whose clients should use an endpoint.', { name: 'Name of the node.' }],
  EndpointPort: [
    'A port that the endpoints in an EndpointSlice expose.',
    {
      name: 'Name of the corresponding Service port. Must be unique within the slice.',
      protocol: 'Protocol of the port: TCP (default), UDP or SCTP.',
      port: 'Port number on the endpoints, which is the target port of the Service. Can be unset only in slices that do not belong to a Service.',
      appProtocol: 'Application protocol of the port, such as kubernetes.io/h2c.',
    },
  ],
})
