/** The flags and feature gates of `quorate kube-apiserver`. */
import type { FlagDefinition } from '../../component-base/flags/flags.js'
import definitions from '../../component-base/flags/data/kube-apiserver.json' with { type: 'json' }
import { admissionFlags, admissionHelp, pluginGates } from './admission.js'
import { servingFlags } from './serving-options.js'
import { authenticationFlags } from './authentication.js'
import { authorizationFlags } from './authorization.js'
import { auditFlags } from './audit.js'
import { encryptionFlags } from './encryption.js'
import type { DocumentedFlags } from '../../component-base/flags/usage.js'
import { apiServerOwnFlags } from '../../component-base/flags/own-flags.js'

export const table: DocumentedFlags = {
  component: 'kube-apiserver',
  description: 'Run the Kubernetes API server, which serves the API and stores objects in etcd or in the embedded store.',
  example:
    '--etcd-servers=http://127.0.0.1:2379 --cert-dir=/var/lib/kube-apiserver --client-ca-file=/etc/kubernetes/pki/ca.crt --authorization-mode=Node,RBAC',
  reference: 'https://kubernetes.io/docs/reference/command-line-tools-reference/kube-apiserver/',
  inlineHelp: admissionHelp,
  definitions: [...(definitions as readonly FlagDefinition[]), ...apiServerOwnFlags],
  implemented: new Set([
    'advertise-address',
    'bind-address',
    'secure-port',
    'tls-cert-file',
    'tls-private-key-file',
    'cert-dir',
    'client-ca-file',
    'http2-max-streams-per-connection',
    'etcd-servers',
    'etcd-cafile',
    'etcd-certfile',
    'etcd-keyfile',
    'etcd-prefix',
    'etcd-compaction-interval',
    'token-auth-file',
    'enable-bootstrap-token-auth',
    'anonymous-auth',
    'api-audiences',
    'requestheader-client-ca-file',
    'requestheader-allowed-names',
    'requestheader-username-headers',
    'requestheader-group-headers',
    'requestheader-extra-headers-prefix',
    'requestheader-uid-headers',
    'service-account-issuer',
    'service-account-key-file',
    'service-account-signing-key-file',
    'service-account-extend-token-expiration',
    'service-account-max-token-expiration',
    'service-account-jwks-uri',
    ...admissionFlags,
    ...servingFlags,
    'allow-privileged',
    'runtime-config',
    'disable-pod-subresources',
    'feature-gates',
    // This has no effect, because there is no profiler.
    'profiling',
    'enable-aggregator-routing',
    'service-cluster-ip-range',
    'service-node-port-range',
    'endpoint-reconciler-type',
    'event-ttl',
    'max-requests-inflight',
    'max-mutating-requests-inflight',
    'request-timeout',
    'min-request-timeout',
    'goaway-chance',
    'enable-priority-and-fairness',
    'shutdown-delay-duration',
    'shutdown-send-retry-after',
    'shutdown-watch-termination-grace-period',
    'livez-grace-period',
    'kubelet-client-certificate',
    'kubelet-client-key',
    'kubelet-certificate-authority',
    'kubelet-preferred-address-types',
    'proxy-client-cert-file',
    'proxy-client-key-file',
    ...auditFlags,
    ...encryptionFlags,
    ...authenticationFlags,
    ...authorizationFlags,
    ...apiServerOwnFlags.map(({ name }) => name),
    'v',
    'logging-format',
    'version',
  ]),
}

export const switchedGates = [
  'APIResponseCompression',
  'APIServerIdentity',
  'CertificateSigningRequestMLDSA',
  'PodCertificateMLDSA',
  'ServiceAccountTokenMLDSA',
  'WatchListCompression',
  ...Object.keys(pluginGates),
]
