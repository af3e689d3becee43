/** The drill of `quorate drill start --random`. Its notes store the generated fault, from which later commands rebuild its story. */
import { sh } from '../../base/shell-word.js'
import type { Drill } from '../drill.js'
import { applyCommand } from '../task.js'
import { bookshopSymptoms } from './bookshop-symptoms.js'
import { bookshopObjects, design } from './bookshop.js'
import { type Breakage, breakBookshop } from './break-bookshop.js'
import { describeMutation, isTarget, undoPatchOf } from './mutation.js'

export const randomDrillId = 'random'
const namespace = `drill-${randomDrillId}`

type Story = Pick<Drill, 'complaint' | 'hints' | 'solution'>

const interrupted = 'The drill was interrupted before it had injected a fault.'
const noStory: Story = { complaint: interrupted, hints: [], solution: { fault: interrupted, find: [], mend: [] } }

const base: Omit<Drill, 'inject'> = {
  id: randomDrillId,
  area: 'workloads',
  domain: 'troubleshooting',
  level: 2,
  title: 'Something changed in the bookshop',
  faults: bookshopSymptoms,
  ...noStory,
}

/** Returns the drill to start. It has no story yet. */
export function randomDrill(seed: number): Drill {
  return {
    ...base,
    async inject(context) {
      context.notes.set('fault', JSON.stringify({ seed, ...(await breakBookshop(context, seed)) }))
    },
  }
}

/** Returns the running drill with its story. */
export function resumedRandomDrill({ fault }: Readonly<Record<string, string>>): Drill {
  if (fault === undefined) return { ...randomDrill(0), faults: async () => [`${interrupted} Run \`quorate drill end\`.`] }
  const { seed, ...breakage }: Breakage & { seed: number } = JSON.parse(fault)
  return { ...randomDrill(seed), seed, ...storyOf(breakage) }
}

function storyOf({ mutation, symptom }: Breakage): Story {
  const { type, kind, name, field } = mutation
  const target = `${kind.toLowerCase()}/${name}`
  const isDeleted = type === 'delete'
  const objects = bookshopObjects(namespace)
  const original = objects.filter((object) => isTarget(mutation, object))
  const overview = sh`kubectl get deployments,pods,services,endpointslices,networkpolicies -n ${namespace}`
  return {
    complaint: `The bookshop worked until a colleague made one change. Now ${symptom}. This is how it should work: ${design}`,
    hints: [
      `Compare the objects with the description, and read the events of any pod that is not ready: ${overview}`,
      isDeleted ? `One ${kind} is missing.` : `The change is in one ${kind}.`,
      isDeleted ? `${describeMutation(mutation)}.` : `Check ${field} of ${kind} ${name}.`,
    ],
    solution: {
      fault: `${describeMutation(mutation)}.`,
      find: [overview, sh`kubectl get ${isDeleted ? kind.toLowerCase() : target} -n ${namespace} -o yaml`],
      mend: [
        isDeleted
          ? applyCommand(namespace, ...original)
          : sh`kubectl patch ${target} -n ${namespace} --type=json -p ${JSON.stringify(undoPatchOf(mutation, objects))}`,
      ],
    },
  }
}
