/** Builds the commands that replace certificates. A function returns undefined if the files that it needs are not on a visible host. */
import { sh } from '../../../base/shell-word.js'
import { readCertificateNames } from '../../../pki/certificate-names.js'
import { backUp, backUpIfPresent, moveAside, saveState } from '../../checks/scripts.js'
import type { Credential, HostPki } from './inventory.js'
import type { Kubeconfig } from './kubeconfigs.js'
import { apiServerNames, apiServerUrl, sharedEndpoint } from './names.js'
import { hostsIn } from './pem-files.js'
import { type CaName, pkiDirectory, rotatedPair } from './roles.js'
import type { Survey } from './survey.js'

/** The node of a local cluster is a directory, which the tool takes as its root. */
const rootOf = ({ host: { view } }: HostPki): string => (view.canRun ? '' : sh` --rootfs ${view.shown('/')}`)

export const hasCaKey = ({ cas }: HostPki, name: CaName): boolean => cas.some((ca) => ca.name === name && ca.key.text !== undefined)

/** Returns the commands that issue a certificate with the right contents, whatever state its files are in. */
export function reissue(survey: Survey, node: HostPki, credential: Credential): string[] | undefined {
  const { role, certificate, key, kubeconfig, isCustom } = credential
  if (isCustom) return undefined
  if (kubeconfig) return recreateKubeconfig(survey, node, kubeconfig)
  if (!hasCaKey(node, role.ca)) return undefined
  const { view } = node.host
  const generate = sh`${node.tool} init phase certs ${role.name}` + nameFlags(survey, node, credential) + rootOf(node)
  const existing = [certificate, key].filter(({ text }) => text !== undefined).map(({ path }) => path)
  return [view.command(setAside(node, existing) + generate)]
}

/** Returns the start of a script. The tools keep files that exist, so the old ones must go first. */
function setAside({ host: { view } }: HostPki, paths: readonly string[]): string {
  return paths.map((path) => `${moveAside(view.shown(path))} && `).join('')
}

function nameFlags(survey: Survey, node: HostPki, { role, certificate }: Credential): string {
  const { host, components, tool } = node
  const flags = components['kube-apiserver']?.flags
  const address = flags?.get('advertise-address') ?? hostsIn(components.etcd?.flags.get('advertise-client-urls'))[0]
  // The tools reject a loopback address, but add it to etcd's certificates anyway.
  const advertise = address && !/^(127\.|::1$)/.test(address) ? sh` --apiserver-advertise-address ${address}` : ''
  // kubeadm has neither flag for etcd's certificates.
  if (role.name !== 'apiserver') return tool === 'quorate' && role.component === 'etcd' ? sh` --node-name ${host.node}` + advertise : ''
  const old = certificate.certificates.slice(0, 1).map(readCertificateNames)
  const names = new Set([
    host.node,
    ...apiServerNames(survey, node).keys(),
    ...hostsIn(sharedEndpoint(survey)),
    ...old.flatMap(({ dnsNames, ipAddresses }) => [...dnsNames, ...ipAddresses]),
  ])
  const services = flags?.get('service-cluster-ip-range')
  return advertise + (services ? sh` --service-cidr ${services}` : '') + sh` --apiserver-cert-extra-sans ${[...names].join(',')}`
}

/** A worker has no CA key, so a control plane node issues its kubeconfig. */
export function recreateKubeconfig(survey: Survey, node: HostPki, { role, path, server, defect }: Kubeconfig): string[] | undefined {
  const signer = [node, ...survey.nodes].find((each) => hasCaKey(each, 'ca'))
  const url = server ?? (role.component ? apiServerUrl(node) : sharedEndpoint(survey))
  if (!signer || !url || !/^https?:\/\/[\w.:[\]-]+\/?$/.test(url)) return undefined
  const { view } = node.host
  const { user, group } = role.identity
  const issue = sh`${signer.tool} kubeconfig user --client-name ${user}` + (group ? sh` --org ${group}` : '') + rootOf(signer)
  const [file, staged] = [view.shown(path), view.shown(`${path}.new`)]
  // The old file stays if the first half of the pipe fails. The kubelet would prefer its rotated certificate to the new one.
  const install = [
    sh`(umask 077; sed ${`s|server: .*|server: ${url}|`} > ${staged}) && test -s ${staged}`,
    backUpIfPresent(file),
    sh`mv -f ${staged} ${file}`,
    ...(role.component === 'kubelet' ? [backUpIfPresent(view.shown(rotatedPair)), sh`rm -f ${view.shown(rotatedPair)}`] : []),
  ].join(' && ')
  // The tool reads admin.conf, and fails if it cannot parse it.
  const prepare = role.name === 'admin.conf' && defect ? setAside(node, [path]) : ''
  return [
    signer === node ? view.command(`${prepare}${issue} | ${install}`) : `${signer.host.view.command(issue)} | ${view.command(install)}`,
  ]
}

/** Returns the commands that extend certificates without changing their names. */
export function renew(survey: Survey, node: HostPki, credentials: readonly Credential[]): string[] | undefined {
  const kubelet = credentials.find(({ role }) => role.component === 'kubelet')
  const [first, ...others] = credentials.filter((each) => each !== kubelet)
  const isPossible = credentials.every((each) => each === kubelet || (!each.isCustom && hasCaKey(node, each.role.ca)))
  const forKubelet = kubelet ? reissue(survey, node, kubelet) : []
  if (!isPossible || !forKubelet) return undefined
  if (!first) return forKubelet
  const renewal = sh`${node.tool} certs renew ${others.length > 0 ? 'all' : first.role.name}`
  return [node.host.view.command(`${archiveCredentials(node)} && ${renewal}`), ...forKubelet]
}

/** Returns the script that saves the certificates and kubeconfigs. A renewal does not change the signing keys, so they get no copy. */
function archiveCredentials({ credentials }: HostPki): string {
  const paths = [pkiDirectory, ...credentials.flatMap(({ kubeconfig }) => kubeconfig?.path ?? [])].map((path) => path.slice(1))
  return saveState('certificates.tar', sh`tar -C / --exclude '*ca.key' --exclude sa.key -chf - ${paths} >`)
}

/** Returns the command that changes the cluster entry of a kubeconfig. `flags` is shell text. */
export function setCluster({ host: { view } }: HostPki, { cluster, path }: Kubeconfig, flags: string): string {
  return view.command(backUp(view.shown(path)) + sh` && kubectl config set-cluster ${cluster} --kubeconfig ${view.shown(path)} ` + flags)
}

/** Returns the command that copies files from one host to the same paths on another. The directory defaults to the PKI directory. */
export function copyFiles(from: HostPki, to: HostPki, files: readonly string[], directory: string = pkiDirectory): string {
  const [source, target] = [from.host.view, to.host.view]
  const backups = files.map((file) => backUpIfPresent(target.shown(`${directory}/${file}`)))
  const unpack = [sh`mkdir -p ${target.shown(directory)}`, ...backups, sh`tar -C ${target.shown(directory)} -xf -`].join(' && ')
  return `${source.command(sh`tar -C ${source.shown(directory)} -chf - ${files}`)} | ${target.command(`(${unpack})`)}`
}
