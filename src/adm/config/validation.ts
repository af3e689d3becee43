/** Validates the values in a configuration by kubeadm's rules. It returns all errors, each with its field path. */
import type { FieldError } from '../../api/status.js'
import { kubernetesVersion as servedVersion, minorVersionOf } from '../../api/version.js'
import { isSubdomain } from '../../api/validation/names.js'
import { validateFeatureGate } from './feature-gates.js'
import { validateArg, cidrList, validateEndpoint, validateHostPort, validateKey, oneOf, required, validateSan, wrong } from './rules.js'
import type {
  BootstrapToken,
  ClusterConfiguration,
  Discovery,
  ExternalEtcd,
  InitConfiguration,
  JoinConfiguration,
  NodeRegistration,
} from './types.js'

const algorithms = ['ECDSA-P256', 'ECDSA-P384', 'RSA-2048', 'RSA-3072', 'RSA-4096']
const pullPolicies = ['Always', 'IfNotPresent', 'Never']
const usages = ['signing', 'authentication']
const tokenPattern = /^[a-z0-9]{6}\.[a-z0-9]{16}$/
const groupPattern = /^system:bootstrappers:[a-z0-9:-]{0,255}[a-z0-9]$/
const hashPattern = /^sha256:[0-9a-f]{64}$/i
/** The shortest prefixes of a Service range. A larger range has more addresses than the allocator can track. */
const servicePrefixMin = { IPv4: 12, IPv6: 108 }
/** kubeadm's minimum, which leaves room for the Services of the API server, DNS and a few others. */
const serviceAddressesMin = 10
/** The oldest minor version that the first release accepted. It does not rise as kubeadm's does, so that existing files keep working. */
const minorVersionMin = 35
/** The prefix length of the pod CIDR that kube-controller-manager allocates to each node. */
const nodeMask = { IPv4: 24, IPv6: 64 }

export function validateInit({ bootstrapTokens, nodeRegistration, localAPIEndpoint, certificateKey }: InitConfiguration): FieldError[] {
  return [
    ...bootstrapTokens.flatMap((token, at) => validateToken(token, `bootstrapTokens[${at}]`)),
    ...validateRegistration(nodeRegistration),
    ...validateEndpoint(localAPIEndpoint, 'localAPIEndpoint'),
    ...validateKey(certificateKey, 'certificateKey'),
  ]
}

export function validateJoin({ discovery, nodeRegistration, controlPlane, caCertPath }: JoinConfiguration): FieldError[] {
  return [
    ...validateDiscovery(discovery),
    ...validateRegistration(nodeRegistration),
    ...(caCertPath.startsWith('/') ? [] : [wrong('caCertPath', caCertPath, 'path is not absolute')]),
    ...(controlPlane
      ? [
          ...validateEndpoint(controlPlane.localAPIEndpoint, 'controlPlane.localAPIEndpoint'),
          ...validateKey(controlPlane.certificateKey, 'controlPlane.certificateKey'),
        ]
      : []),
  ]
}

export function validateCluster(cluster: ClusterConfiguration): FieldError[] {
  const { networking, certificatesDir, controlPlaneEndpoint, encryptionAlgorithm, kubernetesVersion } = cluster
  return [
    ...validateService(networking.serviceSubnet),
    ...validatePod(networking.podSubnet),
    ...(isSubdomain(networking.dnsDomain) ? [] : [wrong('networking.dnsDomain', networking.dnsDomain, 'must be a DNS-1123 subdomain')]),
    ...(certificatesDir.startsWith('/') ? [] : [wrong('certificatesDir', certificatesDir, 'path is not absolute')]),
    ...(controlPlaneEndpoint === undefined ? [] : validateHostPort(controlPlaneEndpoint, 'controlPlaneEndpoint')),
    ...oneOf('encryptionAlgorithm', encryptionAlgorithm, algorithms),
    ...validateFeatureGate(cluster.featureGates),
    ...validateVersion(kubernetesVersion),
    ...validateEtcd(cluster.etcd),
    ...(['apiServer', 'controllerManager', 'scheduler'] as const).flatMap((name) =>
      validateArg(cluster[name].extraArgs, `${name}.extraArgs`),
    ),
    ...(cluster.apiServer.certSANs ?? []).flatMap((name, at) => validateSan(name, `apiServer.certSANs[${at}]`)),
  ]
}

function validateVersion(version: string): FieldError[] {
  const minor = minorVersionOf(version)
  if (minor === undefined) return [wrong('kubernetesVersion', version, `must be a version such as ${servedVersion}`)]
  return minor < minorVersionMin ? [wrong('kubernetesVersion', version, `must be 1.${minorVersionMin}.0 or later`)] : []
}

function validateService(text: string): FieldError[] {
  const path = 'networking.serviceSubnet'
  return cidrList(text, path, (cidr, part) => {
    const min = servicePrefixMin[cidr.family]
    const count = 2 ** Math.min(16, (cidr.family === 'IPv4' ? 32 : 128) - cidr.prefix)
    if (count < serviceAddressesMin)
      return [wrong(path, part, `subnet with ${count} address(es) is too small, the minimum is ${serviceAddressesMin}`)]
    return cidr.prefix < min
      ? [wrong(path, part, `specified service subnet is too large; for ${cidr.family}, the prefix must be at least /${min}`)]
      : []
  })
}

function validatePod(text: string | undefined): FieldError[] {
  const path = 'networking.podSubnet'
  if (text === undefined) return []
  return cidrList(text, path, (cidr, part) => {
    const mask = nodeMask[cidr.family]
    if (cidr.prefix > mask) return [wrong(path, part, `the pod subnet is smaller than the range allocated to each node (/${mask})`)]
    return cidr.family === 'IPv6' && mask - cidr.prefix > 16
      ? [wrong(path, part, 'the pod subnet is too large: it must not contain more than 65536 node ranges')]
      : []
  })
}

function validateEtcd({ local, external }: ClusterConfiguration['etcd']): FieldError[] {
  if (local && external) return [{ path: 'etcd', reason: 'FieldValueInvalid', detail: 'local and external are mutually exclusive' }]
  if (local) {
    const dir = local.dataDir.startsWith('/') ? [] : [wrong('etcd.local.dataDir', local.dataDir, 'path is not absolute')]
    return [...dir, ...validateArg(local.extraArgs, 'etcd.local.extraArgs')]
  }
  const path = 'etcd.external'
  // A file can omit fields that the type requires.
  const given: Partial<ExternalEtcd> = external ?? {}
  const { caFile, certFile, keyFile } = given
  const endpoints = given.endpoints ?? []
  const errors = endpoints.length === 0 ? [required(`${path}.endpoints`, 'specify at least one etcd endpoint')] : []
  for (const [at, endpoint] of endpoints.entries()) {
    if (!URL.canParse(endpoint) || !/^https?:/.test(endpoint))
      errors.push(wrong(`${path}.endpoints[${at}]`, endpoint, 'must be a URL such as https://10.0.0.1:2379'))
  }
  const secure = endpoints.some((endpoint) => endpoint.startsWith('https:'))
  if (secure && !caFile) errors.push(required(`${path}.caFile`, 'required for https endpoints'))
  if (Boolean(certFile) !== Boolean(keyFile))
    errors.push(required(`${path}.${certFile ? 'keyFile' : 'certFile'}`, 'certFile and keyFile must be set together'))
  for (const [name, file] of Object.entries({ caFile, certFile, keyFile }))
    if (file && !file.startsWith('/')) errors.push(wrong(`${path}.${name}`, file, 'path is not absolute'))
  return errors
}

function validateDiscovery({ bootstrapToken, file, tlsBootstrapToken }: Discovery): FieldError[] {
  const path = 'discovery'
  if (bootstrapToken && file) return [{ path, reason: 'FieldValueInvalid', detail: 'bootstrapToken and file cannot both be set' }]
  if (!bootstrapToken && !file) return [{ path, reason: 'FieldValueRequired', detail: 'either bootstrapToken or file must be set' }]
  const errors: FieldError[] = []
  if (file && !file.kubeConfigPath) errors.push(required(`${path}.file.kubeConfigPath`, 'specify the path of a kubeconfig file'))
  if (bootstrapToken) {
    const { token, apiServerEndpoint, caCertHashes = [], unsafeSkipCAVerification } = bootstrapToken
    const at = `${path}.bootstrapToken`
    if (!tokenPattern.test(token ?? '')) errors.push(wrong(`${at}.token`, '<hidden>', 'must match [a-z0-9]{6}.[a-z0-9]{16}'))
    errors.push(...validateHostPort(apiServerEndpoint ?? '', `${at}.apiServerEndpoint`, { port: true }))
    for (const [index, hash] of caCertHashes.entries())
      if (!hashPattern.test(hash))
        errors.push(wrong(`${at}.caCertHashes[${index}]`, hash, 'must be "sha256:" followed by 64 hexadecimal digits'))
    if (caCertHashes.length === 0 && !unsafeSkipCAVerification)
      errors.push(
        required(
          `${at}.caCertHashes`,
          'using token-based discovery without caCertHashes can be unsafe. Pass --discovery-token-ca-cert-hash, or set unsafeSkipCAVerification (--discovery-token-unsafe-skip-ca-verification) to continue without it',
        ),
      )
  }
  if (tlsBootstrapToken && !tokenPattern.test(tlsBootstrapToken))
    errors.push(wrong(`${path}.tlsBootstrapToken`, '<hidden>', 'must match [a-z0-9]{6}.[a-z0-9]{16}'))
  return errors
}

export function validateToken({ token, usages: given, groups, ttl, expires }: BootstrapToken, path: string): FieldError[] {
  const errors: FieldError[] = []
  // A missing token is generated later.
  if (token && !tokenPattern.test(token)) errors.push(wrong(`${path}.token`, '<hidden>', 'must match [a-z0-9]{6}.[a-z0-9]{16}'))
  for (const [at, usage] of given.entries()) errors.push(...oneOf(`${path}.usages[${at}]`, usage, usages))
  for (const [at, group] of groups.entries())
    if (!groupPattern.test(group)) errors.push(wrong(`${path}.groups[${at}]`, group, 'must start with "system:bootstrappers:"'))
  if (groups.length > 0 && !given.includes('authentication'))
    errors.push(wrong(`${path}.groups`, groups, 'token groups cannot be specified unless --usages includes "authentication"'))
  if (ttl && expires) errors.push(wrong(`${path}.expires`, expires, 'ttl and expires are mutually exclusive'))
  if (expires && Number.isNaN(Date.parse(expires))) errors.push(wrong(`${path}.expires`, expires, 'must be an RFC 3339 timestamp'))
  return errors
}

function validateRegistration({ name, criSocket, taints = [], imagePullPolicy, kubeletExtraArgs }: NodeRegistration): FieldError[] {
  const path = 'nodeRegistration'
  return [
    ...(isSubdomain(name) ? [] : [wrong(`${path}.name`, name, 'must be a lowercase DNS-1123 subdomain')]),
    ...(/^(unix|npipe):\/\//.test(criSocket) || criSocket.startsWith('/')
      ? []
      : [wrong(`${path}.criSocket`, criSocket, 'must be a URL such as unix:///run/containerd/containerd.sock')]),
    ...taints.flatMap(({ key, effect }, at) =>
      key && effect ? [] : [wrong(`${path}.taints[${at}]`, { key, effect }, 'must have a key and an effect')],
    ),
    ...oneOf(`${path}.imagePullPolicy`, imagePullPolicy, pullPolicies),
    ...validateArg(kubeletExtraArgs, `${path}.kubeletExtraArgs`),
  ]
}
