import { keyOf } from '../../../api/object.js'
import type { Ingress, IngressClass } from '../../../api/types/networking-v1.js'
import { ingressClassAnnotation } from '../../../api/well-known.js'
import { sh } from '../../../base/shell-word.js'
import { resources } from '../../../client/resources.js'
import { ageMs } from '../../objects/age.js'
import type { Check, Finding } from '../../findings/check.js'
import { kubectlOn } from '../../objects/kubectl.js'
import { subjectOf } from '../../objects/subject.js'
import { andMore } from '../../objects/text.js'
import { grouped } from '../../objects/workloads.js'

const defaultAnnotation = 'ingressclass.kubernetes.io/is-default-class'

/** Some controllers serve Ingresses without a class, and a cloud takes a few minutes to assign an address. */
const addressMs = 5 * 60_000

/** Finds Ingresses that no controller serves. An Ingress with an address is served, regardless of its class. */
export const ingressClass: Check = {
  id: 'ingress-class',
  area: 'network',
  title: 'Ingresses whose IngressClass is not set or does not exist',
  explanation: {
    reads: 'Ingresses and IngressClasses.',
    manually: 'For an Ingress without an address, check that its class exists.',
    commands: ['kubectl get ingresses,ingressclasses -A'],
  },
  async run(cluster) {
    const classes = await cluster.list(resources.ingressClasses)
    const isKnown = (ingress: Ingress) => {
      const { metadata, spec } = ingress
      if (spec?.ingressClassName) return classes.some((each) => each.metadata.name === spec.ingressClassName)
      return metadata.annotations?.[ingressClassAnnotation] !== undefined || ageMs(cluster.nowMs, ingress) < addressMs
    }
    const waiting = cluster.ingresses.filter(
      ({ metadata, status }) => !metadata.deletionTimestamp && !status?.loadBalancer?.ingress?.length,
    )
    const unserved = waiting.filter((ingress) => !isKnown(ingress))
    return grouped(unserved, ({ spec }) => spec?.ingressClassName ?? '').map((group) => findingOf(group, classes))
  },
}

function findingOf(group: readonly [Ingress, ...Ingress[]], classes: readonly IngressClass[]): Finding {
  const [first] = group
  const wanted = first.spec?.ingressClassName
  const names = classes.map(({ metadata }) => metadata.name)
  const standard = classes.find(({ metadata }) => metadata.annotations?.[defaultAnnotation] === 'true')?.metadata.name
  const unclassed = standard ? `it was created before ${standard} became the default` : 'the cluster has no default'
  const why = wanted ? `IngressClass ${wanted} does not exist` : `ingressClassName is not set, and ${unclassed}`
  const patch = sh`--type=merge -p ${JSON.stringify({ spec: { ingressClassName: standard ?? names[0] } })}`
  return {
    cause: `no controller serves Ingress ${keyOf(first)}${andMore(group)}: ${why}`,
    about: group.map((ingress) => subjectOf('Ingress', ingress)),
    evidence: [
      names[0] ? `IngressClasses: ${names.join(', ')}` : 'the cluster has no IngressClass',
      `no address in the status of ${keyOf(first)}`,
    ],
    remedy: names[0] ? 'Set the IngressClass.' : 'Install an ingress controller, which also creates its IngressClass.',
    commands: names[0] ? [`${kubectlOn('patch', subjectOf('Ingress', first))} ${patch}`] : [],
    ...(wanted ? {} : { confidence: 'likely', symptom: 'status' }),
  }
}
