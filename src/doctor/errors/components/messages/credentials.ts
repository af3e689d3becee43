/** The messages about certificates, tokens and permissions between components. */
import { type Component, components, controlPlane } from '../component.js'
import { type Message, shared } from '../message.js'

const apiClients: readonly Component[] = components.filter((each) => each !== 'etcd' && each !== 'kube-apiserver')
const checkExpiration = 'kubeadm certs check-expiration'

export const credentialMessages = {
  kubeletCertificateExpired: {
    is: 'cause',
    from: ['kubelet'],
    patterns: [/existing bootstrap client certificate (?:in \S+ )?is expired/, /Current (?:client )?certificate is expired/i],
    cause: 'the client certificate of {who} has expired',
    remedy: '{rejoin}',
    confirm: 'openssl x509 -noout -enddate -in /var/lib/kubelet/pki/kubelet-client-current.pem',
    lasts: true,
  },
  kubeletCertificateMissing: {
    is: 'cause',
    from: ['kubelet'],
    patterns: [/unable to read client-(?:cert|key) (?<file>\/[\w./-]{1,200})/],
    cause: '{who} cannot read its client certificate {file}',
    remedy: 'Restore the file if you have a copy. {rejoin}',
    confirm: 'ls -lL {file}',
  },
  certificateNotYetValid: shared('certificate-not-yet-valid', { is: 'cause', repeats: 3 }),
  clientCertificateExpired: {
    is: 'cause',
    from: ['kube-apiserver', 'etcd', 'kubelet'],
    patterns: [/(?:Unable to authenticate the request|rejected connection).{0,600}certificate has expired/],
    cause: '{who} rejects clients whose certificates have expired',
    remedy: "{renew} If none has expired, check the kubelets' certificates and the clocks.",
    confirm: checkExpiration,
  },
  certificateExpired: shared('certificate-expired', { is: 'cause', repeats: 3 }),
  kubeletServingCertificate: shared('kubelet-certificate', { is: 'cause', repeats: 3 }),
  certificateName: shared('certificate-name', { is: 'cause', repeats: 3 }),
  certificateUsage: {
    is: 'cause',
    patterns: [/certificate specifies an incompatible key usage/],
    cause: '{who} meets a certificate that lacks the key usage for client or server authentication',
    remedy: "Issue it again with that usage. etcd's server and peer certificates need both.",
  },
  clientOfAnotherCa: {
    is: 'cause',
    from: ['kube-apiserver', 'etcd', 'kubelet'],
    patterns: [/(?:Unable to authenticate the request|rejected connection).{0,600}signed by unknown authority/],
    cause: '{who} rejects clients whose certificates are signed by another CA',
    remedy: "Issue the clients' certificates from the CA that the server trusts. They may be left from an earlier cluster.",
    confirm: checkExpiration,
    isLikely: true,
  },
  unknownCa: shared('unknown-ca', { is: 'cause', repeats: 3 }),
  keyMismatch: {
    is: 'cause',
    patterns: [/private key (?:type )?does not match public key/],
    cause: '{who} has a private key that does not belong to its certificate',
    remedy: 'Restore the matching pair, or issue the certificate again.',
  },
  plainHttp: {
    is: 'cause',
    from: [...controlPlane, 'kubelet', 'etcd', 'kube-proxy', 'kubeadm'],
    patterns: [/server gave HTTP response to HTTPS client|authentication handshake failed: tls: first record does not look like/],
    cause: '{who} uses HTTPS to a server that responds with plain HTTP',
    remedy: "Correct the scheme or port in the server's URL, or turn on TLS there.",
  },
  nodeNameMismatch: {
    is: 'cause',
    from: ['kubelet'],
    patterns: [
      /node ["'](?<old>[\w.-]{1,253})["'] (?:is not allowed to|cannot) (?:modify|read) (?:node )?["'](?<name>[\w.-]{1,253})["']/,
      /"(?<name>[\w.-]{1,253})" is forbidden: User "system:node:(?<old>[\w.-]{1,253})".{0,300}lease with the same name/,
    ],
    cause: '{who} uses the node name {name}, but its certificate is for {old}',
    remedy: 'Restore the host name, or set --hostname-override={old}. To rename the node, join it again.',
    confirm: 'hostname',
    repeats: 3,
  },
  bootstrapForbidden: {
    is: 'cause',
    from: ['kubelet'],
    patterns: [/User "(?<user>[\w:.-]{0,100}bootstrap[\w:.-]{0,100})" cannot create (?:resource ")?certificatesigningrequests/],
    cause: '{who} may not request its certificate, because its bootstrap user {user} lacks the ClusterRole system:node-bootstrapper',
    remedy: 'Bind that ClusterRole to the user or its group with a ClusterRoleBinding. Then approve the request of the node.',
    confirm: 'kubectl get csr',
  },
  servingCertificatePending: {
    is: 'cause',
    from: ['kubelet'],
    patterns: [/no serving certificate available for the kubelet/],
    cause: '{who} has no serving certificate, because its CertificateSigningRequest is not approved',
    remedy: "With serverTLSBootstrap, Kubernetes does not approve those requests. Check the node's pending request, and approve it.",
    confirm: 'kubectl get csr',
  },
  anonymous: {
    is: 'cause',
    from: apiClients.filter((each) => each !== 'kubeadm'),
    patterns: [/forbidden: User "system:anonymous"/],
    cause: 'the API server treats {who} as system:anonymous, so it sends no valid credentials',
    remedy: 'Check the client certificate or token in its kubeconfig. A bootstrap token may have expired.',
    repeats: 3,
  },
  unauthorized: {
    is: 'cause',
    from: apiClients,
    patterns: [
      /(?:to (?:list|watch|register|ensure|update)|resource lock|node status|API server|signing request|reflector\.go).{0,600}(?:: |err=")Unauthorized(?:"|\s*$)/,
      /server has asked for the client to provide credentials/,
    ],
    cause: 'the API server rejects the credentials of {who} (Unauthorized)',
    remedy: '{unauthorized}',
    confirm: checkExpiration,
    repeats: 3,
  },
  tokenOfAnotherKey: {
    is: 'warning',
    from: ['kube-apiserver'],
    patterns: [/invalid bearer token.{0,80}(?:cryptographic primitive|signature)/],
    cause: '{who} rejects ServiceAccount tokens that were signed with another key',
    remedy: 'Use the same sa.key and sa.pub on all control plane nodes. Then restart the pods, so that they get new tokens.',
    confirm: 'sha256sum /etc/kubernetes/pki/sa.pub',
  },
  badCertificate: {
    is: 'effect',
    patterns: [
      /remote error: tls: (?:bad certificate|certificate required|unknown certificate authority)|client didn't provide a certificate/,
    ],
    cause: 'TLS handshakes of {who} fail, because one side rejects the certificate of the other',
    remedy: "The other side's log has the reason. Usually a certificate has expired, lacks the address, or is signed by another CA.",
    confirm: checkExpiration,
  },
  defaultRoleMissing: {
    is: 'effect',
    from: ['kube-scheduler', 'kube-controller-manager'],
    patterns: [
      /User "(?<user>system:kube-(?:scheduler|controller-manager))" cannot (?<verb>\w+) (?:resource ")?(?<resource>[\w./-]{1,100})/,
    ],
    cause: 'the API server forbids {who}, as the user {user}, to {verb} {resource}',
    remedy:
      'That is normal for a few seconds after the API server starts. If it lasts, restart the API server with RBAC in --authorization-mode, which restores the default roles, and run the same version of both.',
    confirm: 'kubectl auth can-i --list --as {user}',
    repeats: 10,
  },
  nodeForbidden: {
    is: 'effect',
    from: ['kubelet'],
    patterns: [/User "(?<user>system:(?:node|bootstrap):[\w.-]{1,200})" cannot (?<verb>\w+) (?:resource ")?(?<resource>[\w./-]{1,100})/],
    cause: 'the API server does not treat {who} as this node, and forbids the user {user} to {verb} {resource}',
    remedy:
      'The kubelet needs an approved certificate for the user system:node:NAME, with exactly its node name, in the group system:nodes. The API server needs Node in --authorization-mode. Do not bind a wider role instead.',
    confirm: 'kubectl get csr',
    isLikely: true,
  },
  forbidden: {
    is: 'effect',
    from: apiClients,
    patterns: [/User "(?<user>[\w:.@-]{1,200})" cannot (?<verb>\w+) (?:resource "|path ")?(?<resource>[\w./-]{1,100})/],
    cause: 'the API server forbids {who}, as the user {user}, to {verb} {resource}',
    remedy: "Check that this is the right user, and that its RBAC role and binding exist and fit the cluster's version.",
    confirm: 'kubectl auth can-i --list --as {user}',
    repeats: 10,
    isWrapper: true,
  },
} as const satisfies Record<string, Message>
