import { isReady } from '../../../api/conditions.js'
import type { ConfigMap, Node } from '../../../api/types/core-v1.js'
import { ignoreNotFound } from '../../../api/status.js'
import { parseDurationMs } from '../../../base/duration.js'
import { QuorateError } from '../../../base/errors.js'
import { pollUntil } from '../../../base/poll.js'
import { sh } from '../../../base/shell-word.js'
import { scaledDuration, slowMachineHint } from '../../../base/timeout-scale.js'
import { type Warning, warning } from '../../../base/warning.js'
import { resources } from '../../../client/resources.js'
import { Findings, settingsCheck } from '../../config/review/findings.js'
import { reviewStoredControlPlane, reviewStoredKubelet } from '../../config/review/stored.js'
import { parseKubeletConfigMap } from '../../config/stored.js'
import { type FoundCluster, skewRemedy, skewText } from '../../discovery/discovery.js'
import { loadBalancerUrl } from '../../endpoint/configuration.js'
import { loadBalancerPod } from '../../endpoint/manifests.js'
import { bootstrapKubeconfigText } from '../../kubeconfigs/bootstrap-kubeconfig.js'
import { writeWithBackup } from '../../machine/backup.js'
import { hasBuiltInNetwork } from '../../objects/network-backend.js'
import { type Check, checkLine, checksFor, kubeadmContinues, runChecks } from '../../preflight/check.js'
import type { PreflightContext } from '../../preflight/context.js'
import { familiesOf, joinChecks, networkChecks, nodeChecks, workerChecks } from '../../preflight/init-checks.js'
import { thisMachine } from '../../preflight/machine.js'
import {
  bootstrapKubeconfigPath,
  flagsText,
  kubeletConfigPath,
  kubeletFlagsPath,
  kubeletKubeconfigPath,
} from '../../service/kubelet-service.js'
import { writePod } from '../../manifests/manifests.js'
import { caCertHash } from '../../tokens/join-command.js'
import { kubeletFlags, writeKubeletConfiguration } from '../init/kubelet.js'
import type { Phase } from '../phase.js'
import { startOver } from '../setup.js'
import type { JoinContext } from './context.js'
import { asInit } from './control-plane.js'
import { compactFlagsText } from '../../compact/node.js'
import { joinsCompactCluster } from './compact.js'

const pollMs = 200
/** A larger clock skew makes the timestamps in logs and events misleading. */
const skewWarningMs = 5_000

export const joinPreflightPhase: Phase<JoinContext> = {
  name: 'preflight',
  description: 'Run join pre-flight checks',
  async run(context) {
    const { print, files, join, ignoredErrors, cluster } = context
    print('[preflight] Running pre-flight checks')
    const ignored = [...ignoredErrors, ...(join.nodeRegistration.ignorePreflightErrors ?? [])]
    const [, host] = /^\[?(.*?)\]?:\d+$/.exec(join.discovery.bootstrapToken?.apiServerEndpoint ?? '') ?? []
    const checked = { machine: thisMachine(files), node: join.nodeRegistration, caCertPath: join.caCertPath, families: familiesOf([host]) }
    const checks = checksFor(context, [...nodeChecks, ...joinChecks, ...(join.controlPlane ? [] : workerChecks)])
    const { warnings } = await runChecks(checks, checked, ignored)
    for (const line of warnings) print(`\t${line}`)
    const { server, skewMs = 0 } = await cluster()
    print(`[preflight] Discovered the cluster at ${server}`)
    if (Math.abs(skewMs) > skewWarningMs)
      print(`\t${checkLine('TimeSkew', warning(`${skewText(skewMs)}\n\t${skewRemedy}`, kubeadmContinues))}`)
    // These checks must run before any file is written.
    if (context.resumes) await assertSameCluster(context)
    await assertNameFree(context)
    await checkPodNetwork(context, checked)
    for (const line of await checkStoredSettings(context, ignored)) print(`\t${checkLine(settingsCheck, line)}`)
  },
}

async function checkStoredSettings(context: JoinContext, ignored: readonly string[]): Promise<Warning[]> {
  const { files, patches, join } = context
  const findings = new Findings()
  if (join.controlPlane) await reviewStoredControlPlane(await asInit(context), findings)
  await reviewStoredKubelet({ client: await context.client(), files, patches, node: join.nodeRegistration }, findings)
  return findings.acceptStored(ignored)
}

/** Only warns, because the plugins can still be installed after the node has joined. */
async function checkPodNetwork(context: JoinContext, checked: PreflightContext): Promise<void> {
  // A cluster of compact nodes has no DaemonSet that would show its pod network.
  const builtInNetwork = (await joinsCompactCluster(context)) ? undefined : await hasBuiltInNetwork(await context.client())
  // Without that permission, the node may not be allowed to read the configuration either.
  const podSubnet = builtInNetwork === undefined ? undefined : (await context.configuration()).networking.podSubnet
  const families = new Set([...(checked.families ?? []), ...familiesOf([podSubnet])])
  const { warnings } = await runChecks(networkChecks.map(onlyWarning), { ...checked, builtInNetwork, podSubnet, families }, [])
  for (const line of warnings) context.print(`\t${line}`)
}

function onlyWarning<C>(check: Check<C>): Check<C> {
  return {
    ...check,
    async run(context) {
      const finding = await check.run(context)
      return finding && { warning: kubeadmContinues, ...finding }
    },
  }
}

export const joinKubeletStartPhase: Phase<JoinContext> = {
  name: 'kubelet-start',
  description: 'Write kubelet settings, certificates and (re)start the kubelet',
  async run(context) {
    const { print, files, join, hostname, service } = context
    const { name } = join.nodeRegistration
    const found = await context.cluster()
    const client = await context.client()
    const token = join.discovery.tlsBootstrapToken
    if (!token)
      throw new QuorateError('BadUsage', 'cannot request a kubelet certificate without a bootstrap token', {
        remedy: 'Pass --token or --tls-bootstrap-token.',
      })
    print('[kubelet-start] Reading configuration from the "kubelet-config" ConfigMap in namespace "kube-system"')
    const { data } = await client.resource<ConfigMap>(resources.configMaps).get('kube-system', 'kubelet-config')
    const configuration = parseKubeletConfigMap(data)
    print(`[kubelet-start] Writing kubelet configuration to file "${kubeletConfigPath}"`)
    writeKubeletConfiguration(configuration, { files, node: join.nodeRegistration, patches: context.patches })
    print(`[kubelet-start] Writing kubelet environment file with flags to file "${kubeletFlagsPath}"`)
    const flags = kubeletFlags(join.nodeRegistration, hostname)
    files.write(kubeletFlagsPath, (await joinsCompactCluster(context)) ? compactFlagsText(flags) : flagsText(flags))
    writeWithBackup(files, join.caCertPath, found.caPem, 0o644)
    files.write(bootstrapKubeconfigPath, bootstrapKubeconfigText(found, token))
    if ((await context.endpoint()).nodeLoadBalancer) await prepareLoadBalancer(context, found)
    print(`[kubelet-start] Starting the kubelet on ${name}`)
    await service.start()
  },
}

/** The kubelet will reach the API through a load balancer that it runs itself, so `join` requests its certificate first. */
async function prepareLoadBalancer({ print, files, join, requestCertificate }: JoinContext, { server }: FoundCluster): Promise<void> {
  print(`[kubelet-start] Creating static Pod manifest for the node-local load balancer at ${loadBalancerUrl}`)
  writePod(files, loadBalancerPod({ caFile: join.caCertPath, firstServer: new URL(server).host }))
  await requestCertificate(loadBalancerUrl)
}

async function assertSameCluster({ files, join, cluster }: JoinContext): Promise<void> {
  const earlier = files.read(join.caCertPath)
  const { server, caPem } = await cluster()
  if (earlier === undefined || caCertHash(earlier) === caCertHash(caPem)) return
  throw new QuorateError('SetupUnfinished', `this host has an unfinished "quorate join" to a different cluster than the one at ${server}`, {
    remedy: `To finish it, run the join command of the original cluster. ${startOver}`,
  })
}

/** Two kubelets with the same name would overwrite each other's Node. */
async function assertNameFree({ join, client, files, resumes }: JoinContext): Promise<void> {
  // The kubelet that the earlier run started has its credentials, so the Node is this host's.
  if (resumes && files.exists(kubeletKubeconfigPath)) return
  const { name } = join.nodeRegistration
  const node = await ignoreNotFound((await client()).resource<Node>(resources.nodes).get('', name))
  if (isReady(node))
    throw new QuorateError('NodeExists', `a node with name "${name}" and status "Ready" already exists in the cluster`, {
      remedy: sh`If that node no longer exists, run "kubectl delete node ${name}" on a control plane node. Otherwise, choose a different name with --node-name.`,
    })
}

export const kubeletWaitBootstrapPhase: Phase<JoinContext> = {
  name: 'kubelet-wait-bootstrap',
  description: 'Wait for the kubelet to bootstrap itself',
  would: () => 'wait for the kubelet to obtain its certificate and register this node',
  async run({ print, files, join, clock, service, client }) {
    const timeout = join.timeouts.tlsBootstrap
    print(`[kubelet-wait-bootstrap] Waiting for the kubelet to perform the TLS Bootstrap. This can take up to ${scaledDuration(timeout)}`)
    const nodes = (await client()).resource<Node>(resources.nodes)
    const isRegistered = async () => {
      if (!files.exists(kubeletKubeconfigPath)) return false
      return nodes.get('', join.nodeRegistration.name).then(
        () => true,
        () => false,
      )
    }
    if (!(await pollUntil({ clock, timeoutMs: parseDurationMs(timeout) ?? 0, intervalMs: pollMs }, isRegistered)))
      throw new QuorateError('BootstrapTimeout', `the kubelet did not register this node within ${scaledDuration(timeout)}`, {
        remedy: `Check the kubelet log with "${service.logs}". Run "kubectl get csr" to check that its certificate signing request was approved. ${slowMachineHint}`,
      })
    // The bootstrap token is no longer needed.
    files.remove(bootstrapKubeconfigPath)
  },
}
