/** The check for the certificates, keys and kubeconfigs on the hosts. It never sees a private key, and compares the public halves. */
import type { Check } from '../../findings/check.js'
import type { Hosts } from '../host.js'
import { allFindings } from '../per-host.js'
import { caProblems } from './ca-copies.js'
import { contentProblems } from './contents.js'
import { dateFindings } from './dates.js'
import type { Credential, HostPki } from './inventory.js'
import { kubeconfigProblems } from './kubeconfig-problems.js'
import { notReloaded } from './not-reloaded.js'
import { isCurrent } from './pem-files.js'
import { type HostProblems, problemFindings } from './problem.js'
import { tokenKeyProblems } from './service-account-keys.js'
import { acrossHosts, type Survey } from './survey.js'

export const certificates: Check<Hosts> = {
  id: 'host-certificates',
  area: 'control-plane',
  title: 'certificates, keys and kubeconfigs on the hosts that are invalid, expiring or inconsistent',
  explanation: {
    reads: 'The certificates, public keys and kubeconfigs on each host.',
    manually: 'On the host, check the dates, subject and issuer of each certificate.',
    commands: ['openssl x509 -noout -dates -subject -issuer -in FILE'],
  },
  run: acrossHosts(async (survey) => {
    const hosts = await Promise.all(survey.nodes.map((node) => inspect(survey, node)))
    const intact = hosts.flatMap(({ node, intact }) => intact.map((credential) => ({ node, credential })))
    const isValid = ({ certificate }: Credential) => certificate.certificates.every((each) => isCurrent(each, survey.all.nowMs))
    return allFindings([
      Promise.resolve([...problemFindings(survey, hosts), ...dateFindings(survey, intact)]),
      // A host with a problem restarts its components after the repair anyway.
      ...hosts
        .filter(({ problems }) => problems.length === 0)
        .map(({ node }) => notReloaded(survey, node, node.credentials.filter(isValid))),
    ])
  }),
}

/** `intact` lists the credentials that have no problem, apart from their dates. */
async function inspect(survey: Survey, node: HostPki): Promise<HostProblems & { readonly intact: readonly Credential[] }> {
  const kubeconfigs = await Promise.all(node.kubeconfigs.map((kubeconfig) => kubeconfigProblems(survey, node, kubeconfig)))
  const contents = node.credentials.map((credential) => contentProblems(survey, node, credential))
  return {
    node,
    // The CAs come first, because the other repairs need them.
    problems: [...caProblems(survey, node), ...tokenKeyProblems(survey, node), ...kubeconfigs.flat(), ...contents.flat()],
    intact: node.credentials.filter((_, at) => contents[at]?.length === 0),
  }
}
