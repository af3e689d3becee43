/** Finds the kinds and objects that an error mentions, and asks the API server whether they exist. */
import { builtinResources } from '../../api/registry.js'
import type { APIGroup, APIResourceList } from '../../api/types/meta-v1.js'
import { unlessFailed } from '../reads/out-of-reach.js'
import type { Snapshot } from '../snapshot/snapshot.js'
import { nearestWord } from '../objects/typos.js'
import type { Clause } from '../findings/clause.js'

const group = String.raw`[a-z][a-z\d-]*(?:\.[a-z\d-]+)+|apps|autoscaling|batch|extensions|policy`
const version = String.raw`v\d+(?:(?:alpha|beta)\d+)?`
/** Matches "batch/v1beta1" alone or in the path of a request, but not in the path of a Go package or in another URL. */
const groupVersion = new RegExp(String.raw`(?:/apis/|(?<![\w./-]))(${group})/(${version})\b`)
/** Matches "certificates.cert-manager.io" and "Certificate.cert-manager.io". */
const qualifiedKind = /(?<![\w./-])([A-Za-z][A-Za-z\d]*)\.([a-z][a-z\d-]*(?:\.[a-z\d-]+)+)(?![\w/:-])/
const aboutKinds = /\bkind\b|\bresources?\b|\bCRDs?\b|discover|\/apis\//i
const notFound = /\b([a-z]+)(?:\.[a-z\d.-]+)? \\*"([\w.-]+)\\*" not found/

/** Returns a clause such as "the API example.com/v1 is not installed". */
export async function missingInApi(cluster: Snapshot, namespace: string, line: string): Promise<Clause | undefined> {
  return (await missingObject(cluster, namespace, line)) ?? (aboutKinds.test(line) ? missingKind(cluster, line) : undefined)
}

async function missingKind(cluster: Snapshot, line: string): Promise<string | undefined> {
  const [, versionedGroup, wanted] = groupVersion.exec(line) ?? []
  const [, qualified, qualifiedGroup] = qualifiedKind.exec(line) ?? []
  const name = versionedGroup ?? qualifiedGroup
  if (!name) return undefined
  const response = await cluster.text(`/apis/${name}`)
  if (response.status === 404) return `the API group ${name} is not installed`
  if (response.status !== 200) return undefined
  const served = (JSON.parse(response.body) as APIGroup).versions.map((each) => each.version)
  if (wanted && !served.includes(wanted)) return `the cluster serves ${name} only as ${served.join(', ')}, not as ${wanted}`
  const kind = versionedGroup ? /\b[Kk]ind\W+([A-Z][A-Za-z\d]*)/.exec(line)?.[1] : qualified
  if (!kind) return undefined
  const lists = await Promise.all(
    (wanted ? [wanted] : served).map((each) => cluster.forwarded(`/apis/${name}/${encodeURIComponent(each)}`)),
  )
  const mayHave = lists.some(
    (list) =>
      list?.status !== 200 ||
      (JSON.parse(list.body) as Partial<APIResourceList>).resources?.some((each) => [each.kind, each.name].includes(kind)),
  )
  return mayHave ? undefined : `the API ${name}${wanted ? `/${wanted}` : ''} has no ${kind}`
}

/** The error does not have the namespace, so the object counts as missing only if the pod's namespace lacks it. */
async function missingObject(cluster: Snapshot, namespace: string, line: string): Promise<Clause | undefined> {
  const [, resource, name = ''] = notFound.exec(line) ?? []
  const of = builtinResources().find((each) => each.resource === resource && each.namespaced && resource !== 'pods')
  const keys = of && (await unlessFailed(cluster.names(of)))
  if (!of || !keys || keys.has(`${namespace}/${name}`)) return undefined
  const neighbors = [...keys].filter((key) => key.startsWith(`${namespace}/`)).map((key) => key.slice(namespace.length + 1))
  const similar = [...keys].find((key) => key.endsWith(`/${name}`)) ?? nearestWord(name, neighbors)
  const text = `${of.kind} ${namespace}/${name} does not exist${similar ? `, but ${similar} does` : ''}`
  return { text, mentions: [{ role: 'value', text: name }] }
}
