/** The rule for the flags with which the API server connects to kubelets. An unusual flag counts only if a request fails accordingly. */
import { setFlag } from '../edits.js'
import { listFlag } from '../instances.js'
import { clipped } from '../../../objects/text.js'
import { networkSubject } from '../../../objects/subject.js'
import { expectedFlag } from '../expected.js'
import { type Problem, type Rule, type Site, wrongFlag } from './rule.js'

/** A flag that can break `kubectl logs` and `kubectl exec`, with the error that it then causes. */
interface SuspectFlag {
  readonly error: RegExp
  readonly problem: Problem
}

const effect = 'so logs and exec fail'

function withoutClientCertificate(site: Site): SuspectFlag | undefined {
  const names = ['kubelet-client-certificate', 'kubelet-client-key']
  const missing = names.filter((name) => !site.flags.has(name))
  if (missing.length === 0) return undefined
  const values = missing.map((name) => [name, expectedFlag(name, site.peers, site.defaults) ?? site.defaults.flags.get(name)] as const)
  return {
    error: /Unauthorized|provide credentials|system:anonymous/,
    problem: {
      what: `does not set --${missing.join(' and --')}, ${effect}: kubelets cannot authenticate the API server`,
      remedy: `Set ${values.map(([name, value]) => `--${name}=${value}`).join(' and ')}.`,
      edits: values.map(([name, value]) => setFlag(site.text, name, value)),
    },
  }
}

function verifiesKubelets(site: Site): SuspectFlag | undefined {
  const name = 'kubelet-certificate-authority'
  if (!site.flags.has(name)) return undefined
  return {
    error: /x509|self.signed|unable to verify|issuer certificate|altnames/i,
    problem: {
      ...wrongFlag(site, name, `${effect}: the kubelet's serving certificate does not pass that verification`, undefined),
      remedy: `Set serverTLSBootstrap: true in each kubelet's configuration, restart the kubelets and approve their certificate requests. To connect without verification instead, remove --${name}.`,
      // Offer no command, because turning verification off is the administrator's decision.
      edits: [],
    },
  }
}

function prefersNames(site: Site): SuspectFlag | undefined {
  const name = 'kubelet-preferred-address-types'
  if (listFlag(site, name)[0] === 'InternalIP') return undefined
  return {
    error: /no such host|ENOTFOUND|EAI_AGAIN|no preferred addresses/,
    problem: wrongFlag(site, name, `${effect}: the API server finds no address for the kubelet`, site.defaults.flags.get(name)),
  }
}

export const wrongKubeletAccess: Rule = async (site) => {
  const { component, host, hosts } = site
  if (component !== 'kube-apiserver' || site.isFailing) return undefined
  const suspects = [prefersNames, verifiesKubelets, withoutClientCertificate].flatMap((suspect) => suspect(site) ?? [])
  if (suspects.length === 0) return undefined
  const response = await hosts.api?.forwarded(`/api/v1/nodes/${encodeURIComponent(host.node)}/proxy/configz`)
  if (!response || response.status === 200) return undefined
  const problem = suspects.find(({ error }) => error.test(response.body))?.problem
  const evidence = [`a request to the kubelet on ${host.node} returned ${response.status}: ${clipped(response.body)}`]
  return problem && { ...problem, evidence, about: [networkSubject('KubeletPort', host.node)] }
}
