/** The messages of the API server, the controller manager and the scheduler. */
import type { Message } from '../message.js'

export const controlPlaneMessages = {
  admissionPlugin: {
    is: 'cause',
    from: ['kube-apiserver'],
    patterns: [/admission-plugins plugin "(?<plugin>[\w-]+)" is unknown/, /unknown admission plugin: (?<plugin>[\w-]+)/i],
    cause: '{who} rejects the unknown admission plugin {plugin}',
    remedy: 'Correct or remove {plugin} in {flags}. An upgrade may have removed the plugin.',
    confirm: 'grep admission-plugins /etc/kubernetes/manifests/kube-apiserver.yaml',
  },
  serviceAccountFlags: {
    is: 'cause',
    from: ['kube-apiserver'],
    patterns: [/service-account-(?:issuer|signing-key-file|key-file) (?:is a required flag|and .{0,60} are required flags)/],
    cause: '{who} lacks --service-account-issuer or --service-account-signing-key-file, which it needs since Kubernetes 1.20',
    remedy: 'Add both flags, and --service-account-key-file.',
  },
  encryptionKey: {
    is: 'cause',
    from: ['kube-apiserver'],
    patterns: [/(?:\.(?<provider>\w+)\.keys\[.{0,100})?(?<message>secret is not of the expected length.*|secrets must be base64 encoded)/],
    cause: '{who} rejects a key of its encryption provider {provider|configuration}',
    remedy: 'Use 32 random bytes, encoded as base64. Keep every key that has already encrypted data.',
  },
  oidcIssuer: {
    is: 'cause',
    from: ['kube-apiserver'],
    patterns: [/oidc authenticator: initializing plugin: (?<message>.*)/],
    cause: '{who} cannot read the configuration of its OIDC issuer, so it rejects all of its tokens',
    remedy:
      "Set --oidc-issuer-url to exactly the issuer's URL, which the node must resolve and reach, and --oidc-ca-file to a mounted file with the issuer's CA.",
  },
  undecryptable: {
    is: 'cause',
    from: ['kube-apiserver'],
    // A bundle can redact the first word of "unable to transform key".
    patterns: [/(?<error>to transform key "(?<key>\/[^/"]+\/(?<resource>[^/"]+)\/[^"]+)": (?<message>.*))/],
    cause: '{who} cannot decrypt stored {resource}',
    remedy: 'Add the key or provider that encrypted them to the encryption configuration again, or repair the KMS plugin.',
    confirm: 'grep encryption-provider-config /etc/kubernetes/manifests/kube-apiserver.yaml',
  },
  podRangeTooSmall: {
    is: 'cause',
    from: ['kube-controller-manager'],
    patterns: [
      /mask size of cluster CIDR must be less than/i,
      /there are no remaining CIDRs left to allocate|CIDRNotAvailable|New CIDR set failed; the node CIDR size is too big/,
    ],
    cause: '--cluster-cidr of {who} cannot give every node a pod CIDR of the size --node-cidr-mask-size',
    remedy: 'Use a larger cluster CIDR, or a mask size that fits it.',
    confirm: 'grep cidr /etc/kubernetes/manifests/kube-controller-manager.yaml',
    repeats: 3,
  },
  podRangeChanged: {
    is: 'cause',
    from: ['kube-controller-manager'],
    patterns: [/cidr (?<range>[\da-f.:/]+) is out the range of cluster cidr (?<cluster>[\da-f.:/]+)/],
    cause: 'a node has the pod CIDR {range}, which is outside --cluster-cidr={cluster} of {who}',
    remedy: 'Restore the earlier --cluster-cidr, or join that node again, because its pod CIDR cannot change.',
    confirm: 'kubectl get nodes -o custom-columns=NAME:.metadata.name,CIDR:.spec.podCIDR',
  },
  // A working controller manager logs the same about PartialObjectMetadata after a CRD is deleted.
  unservedApi: {
    is: 'effect',
    from: ['kube-controller-manager', 'kube-scheduler', 'kubelet', 'kube-proxy', 'coredns', 'network'],
    patterns: [
      /[Ff]ailed to list \*?(?<kind>v\w+\.(?!PartialObjectMetadata)\w+): (?:the server could not find the requested resource|404 page not found)/,
    ],
    cause: '{who} needs the API {kind}, which the API server does not serve',
    remedy: "Use a version of it that supports the cluster's version of Kubernetes.",
    confirm: 'kubectl version',
    repeats: 10,
  },
  webhookFails: {
    is: 'effect',
    from: ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kubelet', 'kubeadm'],
    patterns: [/[Ff]ailed calling webhook "(?<webhook>[\w.-]{1,253})": (?<message>.*)/],
    cause: 'the API server cannot call the admission webhook {webhook}',
    remedy: "Repair the webhook's pods, or the network from the control plane to them.",
    confirm: 'kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations',
    isWrapper: true,
  },
  aggregatedApiDown: {
    is: 'warning',
    from: ['kube-apiserver', 'kube-controller-manager'],
    patterns: [
      /\b(?<api>v\w+\.[\w.-]{1,200}) failed with: failing or missing response/,
      /unable to retrieve the complete list of server APIs: (?<api>[\w./-]{1,200})/,
    ],
    cause: '{who} cannot reach the aggregated API {api}',
    remedy: 'Repair the pods behind that APIService, or the network from the control plane to them.',
    confirm: 'kubectl get apiservices',
  },
} as const satisfies Record<string, Message>
