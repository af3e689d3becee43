import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import { restClient } from '../../client/rest-client.js'
import type { DoctorTarget } from '../run/doctor.js'

/** The nodes of an in-process cluster serve no kubelet API, so a container's log is read from the annotation that scripts it. */
export function withScriptedLogs(client: Client): DoctorTarget {
  const logging = restClient({
    async request(request) {
      const [, namespace, name, container] = /\/namespaces\/([^/]+)\/pods\/([^/]+)\/log\?container=([^&]+)/.exec(request.path) ?? []
      if (!namespace || !name) return client.raw(request)
      const { metadata, status } = await client.resource(resources.pods).get(namespace, name)
      const { annotations = {} } = metadata
      const log = annotations[`sim.quorate.dev/${container}.logs`] ?? annotations['sim.quorate.dev/logs'] ?? ''
      const text = request.path.includes('timestamps=true') ? log.replace(/^(?=.)/gm, `${status?.startTime} `) : log
      return { status: 200, headers: {}, body: new TextEncoder().encode(text) }
    },
    stream: () => Promise.reject(new Error('the doctor opens no stream')),
    close: async () => undefined,
  })
  const access = { server: 'https://127.0.0.1:1', insecureSkipVerify: false, headers: {} }
  return { access, client: logging, machines: { hosts: [], shared: [] } }
}
