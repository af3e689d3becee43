/** Renders a Scale as an object, a Table or PartialObjectMetadata. */
import type { UnknownObject } from '../../api/object.js'
import { ageOf } from '../../api/tables/human-duration.js'
import { tableOf } from '../../api/tables/table.js'
import type { RestDeps, RestRequest } from './context.js'
import { inMetaVersion, tableOptions } from './forms.js'
import { assertShown, negotiate } from './negotiation.js'
import { respondValue } from './respond.js'

const column = (name: string, type: string, description: string) => ({ name, type, format: '', description, priority: 0 })
const columns = [
  column('Name', 'string', 'Name must be unique within a namespace.'),
  column('Desired', 'integer', 'Desired number of replicas.'),
  column('Available', 'integer', 'Current number of replicas.'),
  column('Age', 'string', 'Time since the object was created.'),
]

/** Upstream uses slightly different columns for the Scale of a custom resource. */
const customColumns = columns.map((each) =>
  each.name === 'Name' ? { ...each, format: 'name' } : each.name === 'Age' ? { ...each, type: 'date' } : each,
)

interface Counted {
  readonly replicas?: number
}

const print = ({ metadata, spec, status }: UnknownObject): unknown[] => [
  metadata.name ?? '',
  (spec as Counted).replicas ?? 0,
  (status as Counted).replicas ?? 0,
  ageOf(metadata.creationTimestamp),
]

/** Negotiates the format and returns the function that responds. Call it before the write, because it can throw 406. */
export function scaleResponder(rest: RestRequest, { clock }: RestDeps): (scale: UnknownObject) => void {
  const { info } = rest.served
  const accepted = negotiate(rest.request.credentials.header('accept'), { custom: info.typeId === 'custom' })
  const answer = (value: unknown) => respondValue(rest, 200, inMetaVersion(value, accepted), accepted.encoding)
  return (scale) => {
    assertShown(accepted, false)
    if (accepted.as === 'object') return answer(scale)
    const { resourceVersion } = scale.metadata
    if (accepted.as !== 'Table') return answer({ kind: 'PartialObjectMetadata', apiVersion: 'meta.k8s.io/v1', metadata: scale.metadata })
    const source = { ...info, columns: info.typeId === 'custom' ? customColumns : columns, print }
    const options = tableOptions({ request: rest.request, nowMs: clock.now() })
    answer(tableOf(source, [scale], { resourceVersion }, options))
  }
}
