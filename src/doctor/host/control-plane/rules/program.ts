/** Rules for the program that a static pod runs: its command, its image and its resources. */
import { posix } from 'node:path'
import { quantityMilliValue, quantityValue } from '../../../../api/quantity.js'
import { resources } from '../../../../client/resources.js'
import { nearestWord } from '../../../objects/typos.js'
import { lineOf, replaceField, replaceText, setQuantity } from '../edits.js'
import { mostFrequent } from '../instances.js'
import { componentNames } from '../manifests.js'
import { lineRepair } from '../syntax.js'
import { listIfAllowed, type Rule, type Site } from './rule.js'

/** Finds a misspelled field. The kubelet ignores it, and with it everything that the field holds. */
export const unknownField: Rule = ({ manifest, isFailing, defaults }) => {
  const field = manifest?.warnings.map((warning) => /unknown field (".*")/.exec(warning)?.[1]).find(Boolean)
  if (!manifest || !field || !isFailing) return undefined
  const { remedy, edit } = lineRepair(manifest, [defaults.text]) ?? { remedy: 'Correct the name or the indentation of the field.' }
  return { what: `has the unknown field ${field}, which the kubelet ignores`, remedy, edits: [edit] }
}

export const wrongCommand: Rule = ({ manifest, component, text, isFailing }) => {
  const program = manifest?.container.command?.[0]
  if (program === undefined || posix.basename(program) === component) return undefined
  if (!isFailing && nearestWord(posix.basename(program), componentNames) === undefined) return undefined
  return {
    what: `runs the command ${program} instead of ${component}`,
    mentions: [{ role: 'value', text: program }],
    remedy: `Change the first item of the command to ${component}.`,
    edits: [program.startsWith('-') ? undefined : replaceText(text, program, component, lineOf(text, 'command:') - 1)],
  }
}

export const noHostNetwork: Rule = ({ manifest, component, text, view }) => {
  if (manifest?.pod.metadata.namespace !== 'kube-system' || manifest.pod.spec?.hostNetwork || !view.canRun) return undefined
  const line = lineOf(text, 'spec:')
  return {
    what: `does not set hostNetwork: true, so ${component} cannot use the addresses of its node`,
    remedy: 'Set spec.hostNetwork to true.',
    edits: [replaceField(text, 'hostNetwork', 'false', 'true') ?? (line > 0 ? `${line}s|$|\\n  hostNetwork: true|` : undefined)],
  }
}

/** A different version is normal during an upgrade, so the rule applies only if the container is not running. */
export const wrongImage: Rule = async (site) => {
  const image = site.manifest?.container.image
  if (!image || !site.isFailing || site.host.components.some(({ name, isRunning }) => name === site.component && isRunning))
    return undefined
  const pulled = await pulledImages(site)
  const isNamedRight = new RegExp(`(^|/)${site.component}(-host|-amd64|-arm64)?([:@]|$)`).test(image)
  // Quorate's own images run with any tag.
  if (isNamedRight && (image.startsWith('quorate/') || pulled.includes(image))) return undefined
  const expected = imageOfOthers(site) ?? pulled.findLast((name) => name.includes(`/${site.component}:`))
  if (expected === image || (isNamedRight && expected === undefined)) return undefined
  return {
    what: `uses the image ${image}${expected ? ` instead of ${expected}` : `, which is not an image of ${site.component}`}`,
    remedy: expected ? `Set the image to ${expected}.` : 'Correct the name of the image.',
    edits: [expected && replaceField(site.text, 'image', image, expected)],
    isLikely: isNamedRight,
  }
}

function imageOfOthers({ component, peers, all, host }: Site): string | undefined {
  const siblings = component === 'etcd' ? [] : all.filter((each) => each.host === host && each.component !== 'etcd')
  const others = [...siblings.filter((each) => each.component !== component), ...peers]
  return mostFrequent(others.map((each) => each.manifest?.container.image?.replace(each.component, component)))
}

async function pulledImages({ view }: Site): Promise<readonly string[]> {
  if (!view.canRun) return []
  const { stdout } = await view.run(['crictl', 'images', '-o', 'json'])
  return [...stdout.matchAll(/"([^"\s]+\/[^"\s@]+:[^"\s]+)"/g)].map(([, name = '']) => name)
}

/** No control plane component starts with less memory. */
const memoryBytesMin = 50 * 2 ** 20

export const wrongResources: Rule = async (site) => {
  const { manifest, text, defaults, isFailing, host } = site
  if (!manifest || !isFailing) return undefined
  const { requests = {}, limits = {} } = manifest.container.resources ?? {}
  if (limits.memory !== undefined && quantityValue(limits.memory) < memoryBytesMin)
    return {
      what: `limits the memory of ${site.component} to ${limits.memory}, which is too little to run it`,
      remedy: 'Raise resources.limits.memory, or remove the limit.',
      edits: [setQuantity(text, 'limits', 'memory', '2Gi')],
    }
  const capacity = await capacityOf(site)
  const name = Object.keys(capacity).find((each) => quantityMilliValue(requests[each]) > quantityMilliValue(capacity[each]))
  if (name === undefined) return undefined
  const expected = defaults.container.resources?.requests?.[name] ?? '100Mi'
  return {
    what: `requests ${requests[name]} of ${name}, but ${host.node} has only ${capacity[name]}, so the kubelet rejects the pod`,
    remedy: `Set resources.requests.${name} to ${expected}.`,
    edits: [setQuantity(text, 'requests', name, expected)],
  }
}

async function capacityOf({ hosts, host, view }: Site): Promise<Readonly<Record<string, string>>> {
  const node = (await listIfAllowed(hosts, resources.nodes)).find(({ metadata }) => metadata.name === host.node)
  const { cpu, memory } = node?.status?.allocatable ?? {}
  if (cpu && memory) return { cpu, memory }
  if (!view.canRun) return {}
  const [cpus, meminfo] = await Promise.all([view.run(['nproc', '--all']), view.file('/proc/meminfo')])
  const kibibytes = /^MemTotal:\s+(\d+)/m.exec(meminfo ?? '')?.[1]
  return { ...(cpus.code === 0 ? { cpu: cpus.stdout.trim() } : {}), ...(kibibytes ? { memory: `${kibibytes}Ki` } : {}) }
}
