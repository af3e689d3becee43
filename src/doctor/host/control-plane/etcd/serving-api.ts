/** Looks for an API server that etcd still serves. That proves a quorum, even if a firewall hides the members from the doctor. */
import { posix } from 'node:path'
import { readinessPath, showsQuorum } from '../../../../adm/etcd/serving-apis.js'
import { leasePrefix, leaseUrl } from '../../../../adm/etcd/stored-apis.js'
import type { Hosts } from '../../host.js'
import { ifReadable } from '../../per-host.js'
import { allInstances, type Instance, pathOnHost } from '../instances.js'

/** Tries the server of the doctor's kubeconfig, and then those that the members' data names. */
export async function hasServingApi(hosts: Hosts): Promise<boolean> {
  if (hosts.api && showsQuorum((await hosts.api.text(readinessPath)).body)) return true
  const members = (await allInstances(hosts)).filter(({ component, view }) => component === 'etcd' && view.canRun)
  return (await Promise.all(members.map(reachesServingApi))).includes(true)
}

/** The requests carry no credentials, and a dedicated etcd host has no CA to verify the servers with. */
async function reachesServingApi(etcd: Instance): Promise<boolean> {
  const curl = ['curl', '--disable', '--silent', '--insecure', '--globoff', '--noproxy', '*', '--max-time', '3']
  const results = await Promise.all((await leaseUrls(etcd)).map((url) => ifReadable(etcd.view.run([...curl, url + readinessPath]))))
  return results.some((result) => showsQuorum(result?.stdout ?? ''))
}

/** Searches the database file, because a member that starts without a quorum serves no client. */
async function leaseUrls(etcd: Instance): Promise<string[]> {
  const directory = pathOnHost(etcd, etcd.flags.get('data-dir') ?? '')
  if (!directory) return []
  const found = await ifReadable(etcd.view.run(['grep', '-aoE', `${leasePrefix}[][0-9a-f.:]+`, posix.join(directory, 'member/snap/db')]))
  return [...new Set(found?.stdout.split('\n'))].flatMap((key) => leaseUrl(key.slice(leasePrefix.length)) ?? [])
}
