/** The load balancers that a controller cannot create for a Service or an Ingress. */
import type { Rule } from './failure-kind.js'

export const loadBalancerRules: readonly Rule[] = [
  {
    id: 'no-subnet',
    patterns: [/could not find any suitable subnets|(?:couldn't auto-discover|unable to (?:discover|resolve) at least one) subnet/],
    explain: () => ({
      cause: 'cannot create a load balancer, because it finds no subnet for it',
      remedy:
        'Tag the public subnets with kubernetes.io/role/elb=1, or the private ones with kubernetes.io/role/internal-elb=1, in at least two zones.',
    }),
  },
  {
    id: 'security-group-tags',
    patterns: [/Multiple (?:un)?tagged security groups found|expect(?:ed)? exactly one securityGroup tagged/],
    explain: () => ({
      cause: "cannot tell which of a node's security groups to open for the load balancer",
      remedy: 'Keep the tag kubernetes.io/cluster/CLUSTER on exactly one security group of each node.',
    }),
  },
  {
    id: 'needs-node-port',
    patterns: [
      /is type "ClusterIP", expected "NodePort"|service is not of type NodePort|minimum field value of 1, CreateTargetGroupInput\.Port/,
    ],
    explain: () => ({
      cause: 'sends the traffic of a load balancer to the nodes, but its Service has no node port',
      remedy:
        'Set type: NodePort in the Service. Or send the traffic to the pods, with the annotation alb.ingress.kubernetes.io/target-type: ip on AWS, or cloud.google.com/neg on GKE.',
      commands: ['kubectl get services -A'],
    }),
  },
  {
    id: 'no-pool-address',
    patterns: [/Failed to allocate IP for /],
    canPass: true,
    explain: () => ({
      cause: 'gets no address from the pools of MetalLB',
      remedy:
        "Create or enlarge an IPAddressPool in MetalLB's namespace. An address that the Service requests must be in a pool, and no other Service may use it.",
      commands: ['kubectl get services -A'],
    }),
  },
  {
    id: 'static-address',
    patterns: [
      /user supplied IP Address \S+ was not found|requested ip "\S+" is neither static nor assigned|static IP name \S+ doesn't translate/,
    ],
    explain: () => ({
      cause: 'requests a static IP address that the cloud provider does not find',
      remedy:
        "Reserve the address in the cluster's region and resource group, or remove it from the object. On Google Cloud, a Service needs a regional address, and an external Ingress a global one.",
    }),
  },
  {
    id: 'no-listener-certificate',
    patterns: [/no(?:ne)? certificate found for host|CertificateNotFound|A certificate must be specified for HTTPS listeners/],
    explain: () => ({
      cause: 'finds no certificate for the HTTPS listener of its load balancer',
      remedy:
        "Issue one for the host in ACM, in the cluster's region, or set its ARN in the annotation alb.ingress.kubernetes.io/certificate-arn.",
    }),
  },
]
