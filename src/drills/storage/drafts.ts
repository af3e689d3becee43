import { isDefaultStorageClass } from '../../api/newest.js'
import { ignoreNotFound } from '../../api/status.js'
import type { StorageClass } from '../../api/types/storage-v1.js'
import { defaultStorageClassAnnotations } from '../../api/well-known.js'
import { sh } from '../../base/shell-word.js'
import { resources } from '../../client/resources.js'
import { lookUpGlobal, removeGlobal } from '../lookup.js'
import { create } from '../objects.js'
import { task } from '../task.js'
import type { DrillContext, Drill } from '../drill.js'

const [annotation] = defaultStorageClassAnnotations
const name = 'shop-durable'
/** In an exam, these exist at the same time. Their own drills remove them, so `undo` must not restore them. */
const otherDrillsClasses = new Set<string | undefined>(['shop-ssd', 'shop-local', 'shop-videos'])
const durable: StorageClass = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: { name },
  provisioner: 'kubernetes.io/host-path',
}

async function defaultClasses({ client }: DrillContext): Promise<readonly string[]> {
  const { items } = await client.resource(resources.storageClasses).list()
  return items.filter(isDefaultStorageClass).flatMap(({ metadata }) => metadata.name ?? [])
}

export const drafts: Drill = task({
  id: 'drafts',
  area: 'storage',
  domain: 'storage',
  runsOn: 'simulated',
  level: 1,
  title: 'Change the default StorageClass',
  complaint: `From now on, a PVC that names no class must get the StorageClass ${name}. Make it the only default class. Existing volumes still use the other classes, so keep them.`,
  hints: ['The list marks the default: kubectl get storageclasses', `The annotation ${annotation} makes a class the default.`],
  solution: {
    fault: 'An annotation marks the default class. Setting it on one class does not remove it from another.',
    find: ['kubectl get storageclasses'],
    mend: [sh`kubectl annotate storageclass --all ${annotation}-`, sh`kubectl annotate storageclass ${name} ${annotation}=true`],
  },
  async inject(context) {
    const { items } = await context.client.resource(resources.storageClasses).list()
    context.notes.set('defaults', JSON.stringify(items.filter(({ metadata }) => !otherDrillsClasses.has(metadata.name))))
    await create(context, durable)
  },
  async evaluate(context) {
    const defaults = await defaultClasses(context)
    const kept = await Promise.all(
      originals(context).map(({ metadata }) => lookUpGlobal(context, resources.storageClasses, metadata.name ?? '')),
    )
    return {
      goals: [
        [defaults.includes(name), `${name} is not a default class`],
        [defaults.join() === name, `${name} is not the only default class`],
      ],
      rules: [[kept.every(Boolean), 'a StorageClass was deleted']],
    }
  },
  async undo(context) {
    await removeGlobal(context, resources.storageClasses, name)
    const classes = context.client.resource(resources.storageClasses)
    for (const { metadata, ...rest } of originals(context)) {
      const { name = '', labels = {}, annotations = {} } = metadata
      const marks = Object.fromEntries(defaultStorageClassAnnotations.map((key) => [key, annotations[key] ?? null]))
      const body = { metadata: { annotations: marks } }
      const patched = await ignoreNotFound(classes.patch('', name, { type: 'merge', body }))
      if (!patched) await classes.create({ ...rest, metadata: { name, labels, annotations } })
    }
  },
})

function originals({ notes }: DrillContext): readonly StorageClass[] {
  return JSON.parse(notes.get('defaults') ?? '[]')
}
