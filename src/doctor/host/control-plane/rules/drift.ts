/** Compares a component with its instances on the other control plane nodes. */
import { entryAt, type Instance, mostFrequent } from '../instances.js'
import { releaseOf } from './flags.js'
import { type Rule, type Site, wrongFlag } from './rule.js'

/** Flags that break the cluster if they differ, with the effect. */
const mustAgree: Readonly<Record<string, string>> = {
  'service-account-issuer': 'the API servers reject ServiceAccount tokens that the others have issued',
  'api-audiences': 'the API servers reject ServiceAccount tokens that the others have issued',
  'service-cluster-ip-range': 'the API servers disagree about the addresses of Services',
  'etcd-prefix': 'the API servers store their objects in different places',
  'leader-elect-resource-name': 'more than one instance is the leader',
  'leader-elect-resource-namespace': 'more than one instance is the leader',
}

/** Flags that make the cluster's behavior depend on the instance that handles a request or holds the Lease. */
const shouldAgree = [
  'authorization-mode',
  'enable-admission-plugins',
  'disable-admission-plugins',
  'enable-bootstrap-token-auth',
  'anonymous-auth',
  'allow-privileged',
  'oidc-issuer-url',
  'oidc-client-id',
  'runtime-config',
  'feature-gates',
  'service-node-port-range',
  'cluster-cidr',
  'allocate-node-cidrs',
  'node-cidr-mask-size',
  'quota-backend-bytes',
]

export const differingFlag: Rule = async (site) => {
  for (const name of [...Object.keys(mustAgree), ...shouldAgree]) {
    const model = await modelFor(site, (instance) => valuesOf(instance, name).toSorted().join())
    if (!model) continue
    const expected = model.flags.get(name)
    // The controller manager only keeps pod CIDRs out of the Service range. Several issuers are the way to change the issuer safely.
    const isHarmless =
      (name === 'service-cluster-ip-range' && site.component !== 'kube-apiserver') ||
      (name === 'service-account-issuer' && acceptEachOther(site, model))
    const effect = isHarmless ? undefined : mustAgree[name]
    const why = `but ${model.host.node} ${expected === undefined ? 'does not set it' : `has ${expected}`}, so ${effect ?? 'the instances behave differently'}`
    return { ...wrongFlag(site, name, why, expected), isRisk: effect === undefined }
  }
  return undefined
}

export const differingVersion: Rule = async (site) => {
  const release = ({ manifest }: Instance) => releaseOf(manifest?.container.image)
  const model = await modelFor(site, release)
  if (!model || !release(site) || !release(model)) return undefined
  return {
    what: `runs ${site.component} ${release(site)}, but ${model.host.node} runs ${release(model)}`,
    remedy: 'Finish the upgrade, so that all control plane nodes run the same release.',
    isRisk: true,
  }
}

/** Returns the items of all occurrences of a flag. */
function valuesOf({ manifest, flags }: Instance, name: string): readonly string[] {
  const given = manifest?.argv.filter((word) => word.startsWith(`--${name}=`)).map((word) => word.slice(name.length + 3)) ?? []
  return (given.length > 0 ? given : [flags.get(name) ?? '']).flatMap((value) => value.split(','))
}

/** An API server signs tokens with its first issuer and accepts all of its issuers. */
function acceptEachOther(a: Instance, b: Instance): boolean {
  const [first = [], second = []] = [a, b].map((each) => valuesOf(each, 'service-account-issuer'))
  return first.includes(second[0] ?? '') && second.includes(first[0] ?? '')
}

/** Returns the instance to copy if this one deviates. The majority is right, and in a tie the file that was changed first. */
async function modelFor(site: Site, valueOf: (instance: Instance) => string | undefined): Promise<Instance | undefined> {
  if (site.peers.every((peer) => valueOf(peer) === valueOf(site))) return undefined
  const dated = await Promise.all(
    site.all
      .filter(({ component }) => component === site.component)
      .map(async (instance) => ({ instance, modifiedMs: (await entryAt(instance.view, instance.file))?.modifiedMs ?? 0 })),
  )
  const oldestFirst = dated.sort((a, b) => a.modifiedMs - b.modifiedMs).map(({ instance }) => instance)
  const usual = mostFrequent(oldestFirst.map(valueOf))
  return usual === valueOf(site) ? undefined : oldestFirst.find((instance) => valueOf(instance) === usual)
}
