/** Finds the files that a kubelet needs in order to start, and that are missing or cannot be parsed. */
import { sh } from '../../../base/shell-word.js'
import { type Advice, withReason } from '../../findings/check.js'
import { certificatesSubject } from '../components.js'
import type { Hosts } from '../host.js'
import { rotatedPair } from '../pki/roles.js'
import { backUpIfPresent } from '../../checks/scripts.js'
import type { HostProblem } from '../service-problem.js'
import { publishedServers } from './published-servers.js'
import { parsedKubeconfig, serverIn } from './kubeconfig.js'
import { change, type Kubelet, settingText, thenRestart } from './kubelet.js'
import { isUpstream, kubeadmPaths, type Setting } from './kubelet-setup.js'

/** The fields that name a file, with the path that is usual on a kubeadm node. */
const fileFields: Readonly<Record<string, string>> = {
  'authentication.x509.clientCAFile': kubeadmPaths.ca,
  tlsCertFile: '/var/lib/kubelet/pki/kubelet.crt',
  tlsPrivateKeyFile: '/var/lib/kubelet/pki/kubelet.key',
}

export async function fileProblem(kubelet: Kubelet, all: Hosts): Promise<HostProblem | undefined> {
  return (await configProblem(kubelet)) ?? (await kubeconfigProblem(kubelet, all)) ?? (await fieldProblem(kubelet))
}

/** Returns the advice for a configuration file that is damaged. kubeadm writes only its own path, and needs a valid file there. */
export function configAdvice(kubelet: Kubelet, path: string): Advice {
  if (path !== kubeadmPaths.config)
    return { remedy: 'Correct the file, and restart the kubelet.', commands: [kubelet.view.command(sh`cat -n ${path}`)] }
  const program = isUpstream(kubelet.setup) ? 'kubeadm' : 'quorate'
  return {
    remedy: "Correct the file, or keep a copy and write it again from the cluster's kubelet-config ConfigMap. Then restart the kubelet.",
    commands: thenRestart(kubelet, backUpIfPresent(path) + sh` && echo {} > ${path} && ${program} upgrade node phase kubelet-config`),
  }
}

async function configProblem(kubelet: Kubelet): Promise<HostProblem | undefined> {
  const { node, setup } = kubelet
  const broken = setup.configFiles.find(({ document }) => !document)
  if (!broken) return undefined
  const misdirected = broken.text === undefined ? await wrongPath(kubelet, setup.flags.get('config'), kubeadmPaths.config) : undefined
  const problem = broken.syntaxError ? 'is not valid YAML' : 'does not exist'
  return (
    misdirected ?? {
      ...withReason(`the kubelet configuration ${broken.path} on ${node} ${problem}`, broken.syntaxError),
      evidence: [],
      ...configAdvice(kubelet, broken.path),
    }
  )
}

async function kubeconfigProblem(kubelet: Kubelet, all: Hosts): Promise<HostProblem | undefined> {
  const { node, view, setup } = kubelet
  const path = setup.kubeconfigPath
  if (!path) return undefined
  const text = await view.file(path)
  if (serverIn(text)) return undefined
  if (text === undefined) {
    const misdirected = await wrongPath(kubelet, setup.flags.get('kubeconfig'), kubeadmPaths.kubeconfig)
    // During a join, the kubelet writes the file itself.
    const bootstrap = setup.flags.get('bootstrap-kubeconfig')?.value
    if (misdirected || (bootstrap && (await view.file(bootstrap)) !== undefined)) return misdirected
  }
  const { error } = parsedKubeconfig(text, path)
  return {
    cause: `the kubelet's kubeconfig ${path} on ${node} ${text === undefined ? 'does not exist' : error ? 'cannot be parsed' : 'has no server'}`,
    evidence: error ? [error] : [],
    ...(await kubeconfigAdvice(kubelet, path, all)),
  }
}

async function kubeconfigAdvice(kubelet: Kubelet, path: string, all: Hosts): Promise<Advice> {
  const [[server], certificate] = await Promise.all([publishedServers(kubelet.view, all), kubelet.view.file(rotatedPair)])
  if (!server || !certificate) return { remedy: 'Restore the file from a backup, or reset the node and join it again.' }
  const lines = [
    'apiVersion: v1',
    'kind: Config',
    `clusters: [{name: default, cluster: {server: ${JSON.stringify(server)}, certificate-authority: ${kubeadmPaths.ca}}}]`,
    `users: [{name: default, user: {client-certificate: ${rotatedPair}, client-key: ${rotatedPair}}}]`,
    'contexts: [{name: default, context: {cluster: default, user: default}}]',
    'current-context: default',
  ]
  return {
    remedy: `Write the file again. The kubelet's certificate is still in ${rotatedPair}.`,
    commands: thenRestart(kubelet, backUpIfPresent(path) + sh` && umask 077 && printf '%s\\n' ${lines} > ${path}`),
  }
}

async function fieldProblem(kubelet: Kubelet): Promise<HostProblem | undefined> {
  for (const [field, usual] of Object.entries(fileFields)) {
    const setting = kubelet.setup.setting(field)
    if (!setting?.value.startsWith('/') || (await kubelet.view.file(setting.value)) !== undefined) continue
    return (
      (await wrongPath(kubelet, setting, usual)) ?? {
        cause: missingText(kubelet, setting),
        because: [certificatesSubject(kubelet)],
        evidence: [],
        remedy: 'Restore the file or correct the path. Then restart the kubelet.',
      }
    )
  }
  return undefined
}

const missingText = (kubelet: Kubelet, setting: Setting): string =>
  `${settingText(kubelet, setting)} is ${setting.value}, which does not exist`

/** Blames the path of a missing file if the file exists in its usual place. */
async function wrongPath(kubelet: Kubelet, setting: Setting | undefined, usual: string): Promise<HostProblem | undefined> {
  if (!setting || (await kubelet.view.file(usual)) === undefined) return undefined
  return {
    cause: missingText(kubelet, setting),
    evidence: [`${usual} exists`],
    remedy: `Change it to ${usual}, and restart the kubelet.`,
    commands: change(kubelet, setting, usual),
  }
}
