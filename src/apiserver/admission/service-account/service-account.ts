import { initAndRegularContainers } from '../../../api/pods/containers.js'
import { isMirrorPod } from '../../../api/pods/pod-state.js'
import type { Container, Pod, ServiceAccount, Volume } from '../../../api/types/core-v1.js'
import { enforceMountableSecretsAnnotation } from '../../../api/well-known.js'
import { parseBool } from '../../../base/parse-bool.js'
import { resources } from '../../../client/resources.js'
import { liveObject } from '../../live-objects.js'
import { podReferences } from '../../../api/pods/references.js'
import { podTokenSeconds } from '../../authn/service-account/issuer.js'
import type { AdmissionPlugin, AdmissionRequest } from '../admission.js'
import { type AdmissionDeps, on, admissionForbidden } from '../plugin.js'
import { waitForDefaultAccount } from './default-account.js'

const mountPath = '/var/run/secrets/kubernetes.io/serviceaccount'
const volumePrefix = 'kube-api-access-'

/** Requires that a pod's ServiceAccount exists, and mounts its token into the containers. */
export function serviceAccountPlugin({ access, clock, random }: AdmissionDeps): AdmissionPlugin {
  const find = liveObject<ServiceAccount>(access, resources.serviceAccounts)
  const accounts = access.lister<ServiceAccount>(resources.serviceAccounts)
  const findOrWait = (namespace: string, name: string) => {
    const account = find(namespace, name)
    if (name !== 'default' || !(account instanceof Promise)) return account
    return account.then((found) => found ?? waitForDefaultAccount(accounts, clock, namespace).then(() => find(namespace, name)))
  }
  const apply = (request: AdmissionRequest, pod: Pod, account: ServiceAccount) => {
    if (wantsToken(pod, account)) mountToken(pod, () => volumePrefix + random.suffix(5))
    if (pod.spec && !pod.spec.imagePullSecrets?.length && account.imagePullSecrets?.length)
      pod.spec.imagePullSecrets = account.imagePullSecrets.map((secret) => ({ ...secret }))
    checkSecrets(request, pod, account)
  }
  const creates = on(['CREATE'], 'pods')
  const debugs = on(['UPDATE'], 'pods/ephemeralcontainers')
  return {
    name: 'ServiceAccount',
    handles: (...of) => creates(...of) || debugs(...of),
    mutate(request) {
      const pod = request.object as unknown as Pod
      if (request.operation !== 'CREATE' || request.subresource !== '') return undefined
      if (isMirrorPod(pod)) return checkMirrorPod(request, pod)
      const spec = (pod.spec ??= { containers: [] })
      spec.serviceAccountName ||= 'default'
      // Some clients still read this deprecated alias.
      spec.serviceAccount = spec.serviceAccountName
      const account = findOrWait(request.namespace, spec.serviceAccountName)
      return withAccount(request, pod, account, apply)
    },
    validate(request) {
      const pod = request.object as unknown as Pod
      if (request.operation === 'CREATE' && isMirrorPod(pod)) return checkMirrorPod(request, pod)
      const name = pod.spec?.serviceAccountName
      if (!name) throw admissionForbidden(request, `no service account specified for pod ${request.namespace}/${pod.metadata.name}`)
      return withAccount(request, pod, find(request.namespace, name), checkSecrets)
    },
  }
}

/** Calls `use` with the pod's ServiceAccount, without a promise if the account was cached. Rejects the pod if there is none. */
function withAccount(
  request: AdmissionRequest,
  pod: Pod,
  account: ServiceAccount | undefined | Promise<ServiceAccount | undefined>,
  use: (request: AdmissionRequest, pod: Pod, account: ServiceAccount) => void,
): void | Promise<void> {
  if (account instanceof Promise) return account.then((found) => withAccount(request, pod, found, use))
  if (account) return use(request, pod, account)
  const name = pod.spec?.serviceAccountName ?? ''
  throw admissionForbidden(request, `error looking up service account ${request.namespace}/${name}: serviceaccount "${name}" not found`)
}

/** A node creates mirror pods, so they must not give it access to ServiceAccounts or Secrets. */
function checkMirrorPod(request: AdmissionRequest, pod: Pod): void {
  if (pod.spec?.serviceAccountName) throw admissionForbidden(request, 'a mirror pod may not reference service accounts')
  const references = podReferences(pod)
  if (references.secrets.size > 0) throw admissionForbidden(request, 'a mirror pod may not reference secrets')
  if (pod.spec?.volumes?.some((volume) => volume.projected?.sources?.some((source) => source.serviceAccountToken)))
    throw admissionForbidden(request, 'a mirror pod may not use ServiceAccountToken volume projections')
}

function wantsToken(pod: Pod, account: ServiceAccount): boolean {
  return pod.spec?.automountServiceAccountToken ?? account.automountServiceAccountToken ?? true
}

function mountToken(pod: Pod, newName: () => string): void {
  const spec = pod.spec
  if (!spec) return
  const hasMount = (container: Container) => container.volumeMounts?.some((mount) => mount.mountPath === mountPath) ?? false
  const without = initAndRegularContainers(spec).filter((container) => !hasMount(container))
  if (without.length === 0) return
  const existing = spec.volumes?.find((volume) => volume.name.startsWith(volumePrefix))
  const name = existing?.name ?? newName()
  if (!existing) spec.volumes = [...(spec.volumes ?? []), tokenVolume(name)]
  for (const container of without) container.volumeMounts = [...(container.volumeMounts ?? []), { name, readOnly: true, mountPath }]
}

function tokenVolume(name: string): Volume {
  return {
    name,
    projected: {
      sources: [
        { serviceAccountToken: { expirationSeconds: podTokenSeconds, path: 'token' } },
        { configMap: { name: 'kube-root-ca.crt', items: [{ key: 'ca.crt', path: 'ca.crt' }] } },
        { downwardAPI: { items: [{ path: 'namespace', fieldRef: { apiVersion: 'v1', fieldPath: 'metadata.namespace' } }] } },
      ],
      defaultMode: 0o644,
    },
  }
}

/** Applies the enforce-mountable-secrets annotation of a ServiceAccount. An update may keep the Secrets that the pod already uses. */
function checkSecrets(request: AdmissionRequest, pod: Pod, account: ServiceAccount): void {
  if (!parseBool(account.metadata.annotations?.[enforceMountableSecretsAnnotation] ?? '')) return
  const old = request.oldObject as Pod | undefined
  const allowed = new Set([...(account.secrets ?? []).map(({ name }) => name), ...(old ? mountedSecrets(old) : [])])
  const unlisted = [...mountedSecrets(pod)].filter((name) => !allowed.has(name)).sort()
  const reason = `not allowed because service account ${account.metadata.name} does not reference`
  if (unlisted.length > 0)
    throw admissionForbidden(
      request,
      `pod references secrets [${unlisted.map((name) => JSON.stringify(name)).join(' ')}] which are ${reason} them`,
    )
  if (old) return
  const pullable = new Set((account.imagePullSecrets ?? []).map(({ name = '' }) => name))
  for (const [i, { name = '' }] of (pod.spec?.imagePullSecrets ?? []).entries())
    if (!pullable.has(name)) throw admissionForbidden(request, `imagePullSecrets[${i}].name="${name}" is ${reason} that imagePullSecret`)
}

/** Returns the Secrets of a pod's volumes and environment. */
function mountedSecrets(pod: Pod): ReadonlySet<string> {
  return podReferences({ ...pod, spec: { containers: [], ...pod.spec, imagePullSecrets: [] } }).secrets
}
