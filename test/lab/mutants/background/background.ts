/** Installs the two parts of a healthy background: the quiet bulk, and the noisy namespaces. */
import type { UnknownObject } from '../../../../src/api/object.js'
import { ignoreNotFound } from '../../../../src/api/status.js'
import { type Random, seededRandom } from '../../../../src/base/random.js'
import { resources } from '../../../../src/client/resources.js'
import type { Request } from '../application.js'
import type { Lab } from '../lab.js'
import { between, namesOf, someOf, teamOf } from './draw.js'
import { realServers, serverRequests } from './servers.js'
import { episodes } from './superseded.js'
import { Tenant } from './tenant.js'
import { configuredDeployment, quietWorkloads } from './workloads.js'

const bulkNamespaces = 25
const workloadsPerNamespace = 12

async function newTenant(lab: Lab, name: string, objects: readonly UnknownObject[], requests?: readonly Request[]): Promise<Tenant> {
  await lab.client.resource(resources.namespaces).create({ metadata: { name } })
  const tenant = new Tenant(lab, name, requests)
  await tenant.add(objects)
  return tenant
}

/** Returns the namespaces of the quiet bulk, once they are healthy and their logs are readable. */
export async function installBulk(lab: Lab, seed: number): Promise<Tenant[]> {
  const random = seededRandom(~seed)
  const install = async (): Promise<Tenant> => {
    const objects = [...configuredDeployment(random, 'dashboard'), ...quietWorkloads(random, workloadsPerNamespace - 1)]
    return newTenant(lab, teamOf(random), objects)
  }
  const bulk = await Promise.all(Array.from({ length: bulkNamespaces }, install))
  for (const tenant of bulk) {
    await tenant.verify()
    await tenant.waitForLog('dashboard', /started/)
  }
  return bulk
}

/** Returns a namespace with real servers and one with superseded failures, once both are healthy. */
export function installNoise(lab: Lab, seed: number): Promise<Tenant[]> {
  const random = seededRandom(seed)
  // Concurrent work draws from separate generators, so that timing does not affect the result.
  const fork = (): Random => seededRandom(between(random, 0, 2 ** 31))
  async function servers(own: Random): Promise<Tenant> {
    const tenant = await newTenant(lab, teamOf(own), realServers(own), serverRequests)
    await tenant.verify()
    await tenant.waitForLog('site', /\[error\]/)
    return tenant
  }
  async function superseded(): Promise<Tenant> {
    const tenant = await newTenant(lab, teamOf(random), [])
    const names = namesOf(random, between(random, 3, 5))
    await Promise.all(someOf(random, episodes, names.length).map((episode, at) => episode(tenant, fork(), names[at] ?? '')))
    await tenant.verify()
    return tenant
  }
  return Promise.all([servers(fork()), superseded()])
}

/** Deletes a tenant's namespace, and waits until it no longer exists. */
export async function removeTenant(tenant: Tenant): Promise<void> {
  const namespaces = tenant.lab.client.resource(resources.namespaces)
  await namespaces.delete('', tenant.namespace)
  await tenant.waitUntilNo(async () =>
    (await ignoreNotFound(namespaces.get('', tenant.namespace))) ? 'the namespace still exists' : undefined,
  )
}
