/** Attaches the doctor's findings to the objects on the map. */
import { isMirrorPod } from '../../api/pods/pod-state.js'
import type { DoctorReport, FindingView, Subject } from '../model.js'
import type { DoctorResult } from '../source.js'
import type { Picture } from './picture.js'

/** The doctor's names for parts of a node. */
const nodeParts = new Set(['Machine', 'EtcdMember', 'NetworkAgent', 'PodNetwork', 'Traffic', 'KubeletPort', 'Resolver', 'BridgeModule'])

export function reportOf({ verdict, checked, notChecked, causes }: DoctorResult, picture: Picture): Omit<DoctorReport, 'atMs'> {
  const findings = causes.map(({ cause, about, evidence, advice, commands, confidence, isRisk }): FindingView => {
    const distinct = new Map(about.flatMap((each) => selectable(each, picture) ?? []).map((each) => [JSON.stringify(each), each]))
    const subjects = [...distinct.values()]
    const nodes = [...new Set(subjects.flatMap((subject) => nodeOf(subject, picture) ?? []))]
    return { cause, isRisk: isRisk === true, isLikely: confidence === 'likely', about: subjects, nodes, evidence, advice, commands }
  })
  return { verdict, checked, notChecked, findings }
}

function selectable({ kind, namespace, name }: Subject, { cache, entry, processes }: Picture): Subject | undefined {
  if (nodeParts.has(kind) || kind === 'Process') {
    const process = processes.find((each) => each.name === (name === 'load balancer' ? entry.process : name))
    if (process) return { kind: 'Process', namespace, name: process.name }
    return kind === 'Process' ? undefined : { kind: 'Node', namespace, name }
  }
  if (kind === 'Flags') return { kind: 'Component', namespace, name }
  const pod = kind === 'Pod' ? cache.pods.get(`${namespace}/${name}`) : undefined
  const component = pod && isMirrorPod(pod) ? pod.metadata.labels?.component : undefined
  return component ? { kind: 'Component', namespace: '', name: `${component}/${pod?.spec?.nodeName}` } : { kind, namespace, name }
}

function nodeOf({ kind, namespace, name }: Subject, { cache }: Picture): string | undefined {
  if (kind === 'Node') return name
  if (kind === 'Component') return name.split('/')[1]
  return kind === 'Pod' ? cache.pods.get(`${namespace}/${name}`)?.spec?.nodeName : undefined
}
