/** Plants passwords in the objects that the doctor reads, and repeats them in messages and logs, as kubelets and operators do. */
import { isRecord } from '../../../src/base/record.js'
import { clientOver, replyOf } from '../../../src/doctor/bundle/replies.js'
import { isCustomList } from '../../../src/doctor/allowlist/custom-resources.js'
import { type Fields, fieldsOf, itemsOf } from '../../../src/doctor/objects/fields.js'
import type { DoctorTarget } from '../../../src/doctor/run/doctor.js'

/** The start of every password. The rest names its place. */
export const canary = 'Vk3q'

const inPods = ['Variable', 'Hook', 'Header', 'Annotation'].map((place) => canary + place).join(' ')
const url = `https://bob:${canary}User@git.example.com/${canary}Repository?key=${canary}Key`

export function withCanaries(target: DoctorTarget): DoctorTarget {
  const client = clientOver(async (request) => {
    const reply = replyOf(request, await target.client.raw(request))
    if (reply.status !== 200) return reply
    if (request.path.includes('/log?')) return { ...reply, text: reply.text?.replace(/.+/g, `$& ${inPods}`) }
    const list = fieldsOf(reply.json)
    if (!Array.isArray(list.items)) return reply
    const items = itemsOf(list.items).map((item) =>
      isCustomList(request.path)
        ? planted({ ...item, spec: { ...fieldsOf(item.spec), url } }, url)
        : planted(item, request.path.includes('/pods') ? inPods : `${canary}Annotation`),
    )
    return { ...reply, json: { ...list, items } }
  })
  return { ...target, client }
}

/** Every message in the value ends in `echo`. */
function planted(value: unknown, echo: string, field = ''): unknown {
  if (typeof value === 'string') return field === 'message' ? `${value} ${echo}` : value
  if (Array.isArray(value))
    return field === 'command' || field === 'args' ? [...value, `${canary}Argument`] : value.map((item) => planted(item, echo, field))
  if (!isRecord(value)) return value
  const fields = Object.fromEntries(Object.entries(value).map(([key, item]) => [key, planted(item, echo, key)]))
  return { ...fields, ...additions(fields, field) }
}

function additions({ annotations, path = '', env }: Fields, field: string): Fields {
  switch (field) {
    case 'metadata':
      return { annotations: { ...fieldsOf(annotations), note: `${canary}Annotation` } }
    case 'httpGet':
      return { path: `${path}/${canary}Path?key=${canary}Query` }
    case 'containers':
      return {
        env: [...itemsOf(env), { name: 'PLANTED', value: `${canary}Variable` }],
        lifecycle: {
          postStart: { exec: { command: ['login', `${canary}Hook`] } },
          preStop: { httpGet: { port: 80, httpHeaders: [{ name: 'X-Check', value: `${canary}Header` }] } },
        },
      }
    default:
      return {}
  }
}
