/** The phases for a joining control plane node, which set up its certificates, static pods and etcd member. */
import type { Secret } from '../../../api/types/core-v1.js'
import { hasReason } from '../../../api/status.js'
import { QuorateError } from '../../../base/errors.js'
import { warning } from '../../../base/warning.js'
import { resources } from '../../../client/resources.js'
import { kubeletClientBinding } from '../../../manifests/bootstrap-objects.js'
import { etcdAccess } from '../../etcd/access.js'
import { addMember, memberEndpoints, promoteMember } from '../../etcd/membership.js'
import { changeMembers } from '../../etcd/operations.js'
import { refreshImages } from '../../images/images.js'
import { memberPod, peerUrlOf, writePod } from '../../manifests/manifests.js'
import { ensureObjects } from '../../objects/ensure.js'
import { assertShared, kubeadmCertsName, writeShared } from '../../objects/kubeadm-certs.js'
import { checksFor, kubeadmContinues, phaseLine, runChecks } from '../../preflight/check.js'
import { controlPlaneChecks, evenMembersText } from '../../preflight/init-checks.js'
import { thisMachine } from '../../preflight/machine.js'
import { certsPhase } from '../init/certs.js'
import { markControlPlanePhase } from '../init/cluster.js'
import { type InitContext, ownerOf, patched } from '../init/context.js'
import { controlPlanePhase } from '../init/control-plane.js'
import { endpointPhase } from '../init/endpoint.js'
import { kubeconfigPhase } from '../init/kubeconfig.js'
import { waitControlPlanePhase } from '../init/kubelet.js'
import { type Phase, runPhases } from '../phase.js'
import type { JoinContext } from './context.js'

const isControlPlane = ({ join }: JoinContext) => join.controlPlane !== undefined

export const prepareControlPlanePhase: Phase<JoinContext> = {
  name: 'control-plane-prepare',
  description: 'Prepare this host to run the control plane',
  when: isControlPlane,
  async run(context) {
    const { print, files, join, ignoredErrors } = context
    const cluster = await context.configuration()
    const checked = {
      machine: thisMachine(files),
      node: join.nodeRegistration,
      cluster,
      bindPort: join.controlPlane?.localAPIEndpoint.bindPort ?? 0,
    }
    // With a certificate key, the download-certs phase fetches the certificates of an external etcd later.
    const isApplicable = ({ id }: { id: unknown }) => id !== 'ExternalEtcdClientCertificates' || !join.controlPlane?.certificateKey
    const ignored = [...ignoredErrors, ...(join.nodeRegistration.ignorePreflightErrors ?? [])]
    const { warnings } = await runChecks(checksFor(context, controlPlaneChecks).filter(isApplicable), checked, ignored)
    for (const line of warnings) print(`\t${line}`)
    if (!context.dryRun) await refreshImages(cluster, join.nodeRegistration, context)
    if (!cluster.controlPlaneEndpoint)
      throw new QuorateError(
        'EndpointUnstable',
        "unable to add a new control plane instance to a cluster that doesn't have a stable controlPlaneEndpoint address",
        {
          remedy:
            'Add an endpoint with "quorate upgrade apply" on its control plane node, then join again. See "Growing to three control plane nodes" in docs/hosts/single-control-plane.md.',
        },
      )
  },
  phases: [
    {
      name: 'download-certs',
      description: 'Download the shared certificates from the kubeadm-certs Secret',
      async run(context) {
        const { print, join, files } = context
        const key = join.controlPlane?.certificateKey
        if (key === undefined) return print('[download-certs] Skipping phase because --certificate-key was not specified')
        print(`[download-certs] Downloading the certificates in Secret "${kubeadmCertsName}" in the "kube-system" Namespace`)
        const cluster = await context.configuration()
        writeShared(await sharedData(context), { cluster, files, keyHex: key })
      },
    },
    {
      name: 'certs',
      description: 'Generate the certificates for the new control plane components',
      async run(context) {
        const { caPem } = await context.cluster()
        assertShared({ cluster: await context.configuration(), files: context.files, caPem })
        await runPhases([certsPhase], await asInit(context))
      },
    },
    {
      name: 'kubeconfig',
      description: 'Generate the kubeconfig for the new control plane components',
      // The kubelet gets its kubeconfig by TLS bootstrap, and only the first control plane node has super-admin.conf.
      run: async (context) => runPhases([kubeconfigPhase], await asInit(context), ['kubeconfig/kubelet', 'kubeconfig/super-admin']),
    },
    {
      name: 'control-plane',
      description: 'Generate the manifests for the new control plane components',
      run: async (context) => runPhases([controlPlanePhase, endpointPhase], await asInit(context), ['endpoint/load-balancer']),
    },
  ],
}

export const etcdJoinPhase: Phase<JoinContext> = {
  name: 'etcd-join',
  description: 'Add an etcd member for this control plane node',
  when: isControlPlane,
  would: () => 'add a local etcd member and wait for its promotion to a voting member, unless the cluster uses external etcd',
  async run(context) {
    const { print, files, join, clock } = context
    const cluster = await context.configuration()
    if (cluster.etcd.external) return print('[etcd] Skipping phase because the cluster uses external etcd')
    const init = await asInit(context)
    // An earlier run may have started this node's member as a learner, which rejects membership requests.
    const endpoints = await memberEndpoints(await context.admin(), { exceptNode: join.nodeRegistration.name })
    // kubeadm also connects with the health check's client certificate.
    const pki = `${cluster.certificatesDir}/etcd`
    const tls = { cacert: `${pki}/ca.crt`, cert: `${pki}/healthcheck-client.crt`, key: `${pki}/healthcheck-client.key` }
    await changeMembers({ access: etcdAccess({ endpoints, ...tls }, files), clock }, async (members) => {
      const peerUrl = peerUrlOf(init.init.localAPIEndpoint)
      const { own, others } = await addMember(members, peerUrl, { timeout: join.timeouts.etcdAPICall, clock })
      print(`[etcd] Announced new etcd member joining to the existing etcd cluster: ${peerUrl}`)
      const known = others.filter(({ name }) => name !== '').map(({ name, peerUrls }) => ({ name, peerUrl: peerUrls[0] ?? '' }))
      const pod = memberPod(ownerOf(init), init.etcdVersion(), known)
      writePod(files, pod, patched(init, 'etcd', pod))
      print('[etcd] Creating static Pod manifest for "etcd" and waiting for its promotion to a voting member')
      await promoteMember(members, own.id, join.timeouts.etcdAPICall, clock)
      const count = others.length + 1
      if (count % 2 === 0)
        print(
          phaseLine(
            'etcd',
            warning(`${evenMembersText(count)}\n\tJoin one more control plane node with "quorate join --control-plane".`, kubeadmContinues),
          ),
        )
    })
  },
}

export const controlPlaneJoinPhase: Phase<JoinContext> = {
  name: 'control-plane-join',
  description: 'Join this host as a control plane node',
  when: isControlPlane,
  // This node's API server needs the binding, which a cluster that was never upgraded may lack.
  run: async (context) => ensureObjects(await context.admin(), [kubeletClientBinding()]),
  phases: [
    {
      name: 'mark-control-plane',
      description: 'Add the control plane labels and taint to this node',
      run: async (context) => runPhases([markControlPlanePhase], await asInit(context)),
    },
  ],
}

export const joinWaitControlPlanePhase: Phase<JoinContext> = {
  name: 'wait-control-plane',
  description: 'Wait for the control plane to start',
  when: isControlPlane,
  would: () => 'wait for the control plane on this node to become healthy',
  run: async (context) => runPhases([waitControlPlanePhase], await asInit(context)),
}

async function sharedData({ client }: JoinContext): Promise<Readonly<Record<string, string>>> {
  try {
    return (await (await client()).resource<Secret>(resources.secrets).get('kube-system', kubeadmCertsName)).data ?? {}
  } catch (error) {
    if (!hasReason(error, 'NotFound') && !hasReason(error, 'Forbidden')) throw error
    throw new QuorateError(
      'CertificatesGone',
      `Secret "${kubeadmCertsName}" was not found in the "kube-system" Namespace: it may have expired`,
      {
        remedy: 'Run "quorate init phase upload-certs --upload-certs" on a control plane node, then join with the new certificate key.',
        cause: error,
      },
    )
  }
}

/** Returns a context in which a joining control plane node can reuse the phases of `init`. */
export async function asInit(context: JoinContext): Promise<InitContext> {
  const { join, files, clock, hostname, service, ignoredErrors, print, dryRun = false, patches } = context
  const endpoint = join.controlPlane?.localAPIEndpoint
  if (!endpoint) throw new QuorateError('BadUsage', 'this phase applies only to control plane nodes', { remedy: 'Pass --control-plane.' })
  return {
    init: { bootstrapTokens: [], nodeRegistration: join.nodeRegistration, localAPIEndpoint: endpoint, timeouts: join.timeouts },
    cluster: await context.configuration(),
    endpoint: await context.endpoint(),
    files,
    clock,
    nowMs: clock.now(),
    hostname,
    service,
    launcher: context.launcher,
    ignoredErrors,
    print,
    etcdVersion: () => context.etcdVersion(),
    client: () => context.admin(),
    uploadCerts: false,
    dryRun,
    keys: await context.keys(),
    ...(patches ? { patches } : {}),
  }
}
