/** Starts kube-apiserver and Quorate's API server with the same flags, CRDs and namespaces. */
import { resolve } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { command } from '../../../support/cluster.js'
import { binaryPath } from '../../../support/kubernetes/binaries.js'
import { type CommandOf, ControlPlane } from '../../../support/kubernetes/control-plane.js'
import { create } from '../client.js'
import type { Webhooks } from '../crd-versions/webhooks.js'
import { customDefinitions } from './custom-resources.js'
import { discover, namespaceOf, type Resource } from './resources.js'

export type Planes = readonly [kubernetes: ControlPlane, quorate: ControlPlane]

const flags = [
  '--allow-privileged=true',
  // Generated webhooks and policies must be stored but never run. The tests in ../crd-versions compare admission.
  '--disable-admission-plugins=MutatingAdmissionWebhook,ValidatingAdmissionWebhook,MutatingAdmissionPolicy,ValidatingAdmissionPolicy',
  // The API server then connects only to the endpoints of a generated APIService, and it has none.
  '--enable-aggregator-routing=true',
]

function planeOf(commandOf: CommandOf): ControlPlane {
  return new ControlPlane((component) => [...commandOf(component), ...(component === 'kube-apiserver' ? flags : [])])
}

export function newPlanes(quorate = command): Planes {
  return [planeOf((component) => [binaryPath(component)]), planeOf((component) => [process.execPath, resolve(quorate), component])]
}

async function untilServed(plane: ControlPlane, path: string, text: string): Promise<void> {
  const deadline = performance.now() + 60_000
  while (!(await plane.get(path).catch(() => '')).includes(text)) {
    if (performance.now() > deadline) throw new Error(`${path} did not list ${text} within a minute`)
    await setTimeout(100)
  }
}

/** Returns the resources that the server lists in discovery. */
export async function start(plane: ControlPlane, webhooks: Webhooks): Promise<Resource[]> {
  await plane.prepare()
  await plane.startApi(1)
  for (const definition of customDefinitions(webhooks.clientConfig('convert'))) {
    const { group, versions, names } = definition.spec
    await create(plane, '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', definition)
    for (const { name } of versions) {
      await untilServed(plane, '/apis', `${group}/${name}`)
      await untilServed(plane, `/apis/${group}/${name}`, names.plural)
      // A server may start the watch cache of a version on first use.
      await untilServed(plane, `/apis/${group}/${name}/${names.plural}?resourceVersion=0`, 'items')
    }
  }
  const resources = await discover(plane)
  const namespaced = resources.filter(({ endpoints }) => endpoints[0]?.collection.includes('/namespaces/'))
  for (const name of new Set(namespaced.map(({ plural }) => namespaceOf(plural))))
    await create(plane, '/api/v1/namespaces', { metadata: { name } })
  // The name of a token volume is random, so a later patch of the pod could not refer to it.
  const serviceAccount = { metadata: { name: 'default' }, automountServiceAccountToken: false }
  await create(plane, `/api/v1/namespaces/${namespaceOf('pods')}/serviceaccounts`, serviceAccount)
  return resources
}
