/** The preflight checks that run only on the first control plane node. Later nodes get these settings from the cluster. */
import type { ExternalEtcd } from '../config/types.js'
import { type Check, fail } from './check.js'
import type { ControlPlanePreflight } from './init-checks.js'

export interface FirstPreflight extends ControlPlanePreflight {
  readonly virtualIP: string | undefined
}

export const firstChecks: readonly Check<FirstPreflight>[] = [
  {
    id: 'VirtualIP',
    firstRunOnly: true,
    run: async ({ machine, virtualIP }) =>
      virtualIP !== undefined && (await machine.isAddressTaken(virtualIP))
        ? fail(
            `the virtual IP ${virtualIP} is already in use by another host`,
            `Run "ip neighbor show ${virtualIP}" to identify that host, or choose an unused address with --virtual-ip.`,
          )
        : undefined,
  },
  {
    id: 'ExternalEtcdVersion',
    async run({ machine, cluster: { etcd } }) {
      if (!etcd.external || !hasFiles(etcd.external, machine.files)) return undefined
      const errors = await machine.etcdProblems(etcd.external)
      if (errors.length === 0) return undefined
      return fail(
        `cannot use the external etcd cluster: ${errors.join('; ')}`,
        'Check that etcd.external.endpoints is correct, that etcd is running, that no firewall blocks it, and that the etcd CA signed the client certificate.',
      )
    },
  },
]

/** A separate check reports missing files. */
function hasFiles({ caFile, certFile, keyFile }: ExternalEtcd, files: { exists(path: string): boolean }): boolean {
  return [caFile, certFile, keyFile].every((file) => !file || files.exists(file))
}
