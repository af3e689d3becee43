/** Checks for a host that will run an etcd member, as a static pod or as a service. */
import { sh } from '../../base/shell-word.js'
import { servicePath } from '../service/machine-service.js'
import { type Check, fail } from './check.js'
import type { CheckedMachine } from './machine.js'

export const etcdHostChecks: readonly Check<{ readonly machine: CheckedMachine }>[] = [
  {
    id: 'Service-Etcd',
    async run({ machine }) {
      // A unit in /etc replaces the package's: "etcd install" writes one, and so does masking.
      if (machine.files.exists('/etc/systemd/system/etcd.service')) return undefined
      const [isActive, isEnabled] = await Promise.all([machine.isServiceActive('etcd'), machine.isServiceEnabled('etcd')])
      if (!isActive && !isEnabled) return undefined
      return fail(
        isActive
          ? "the distribution's etcd service is running, and it uses the same ports as the cluster's etcd member"
          : "the distribution's etcd service is enabled, so it would take the ports of the cluster's etcd member after a reboot",
        'Disable the service, which keeps its data: systemctl disable --now etcd',
      )
    },
  },
  {
    id: 'EtcdServicePath',
    run({ machine }) {
      const found = machine.findProgram('etcd')
      // A host with no etcd at all gets the error EtcdMissing.
      if (found === undefined || machine.findProgram('etcd', servicePath) !== undefined) return undefined
      // Without systemd, the service would inherit this command's PATH, but only until the next reboot.
      return fail(
        `etcd is at ${found}, which is not on the PATH of system services (${servicePath})`,
        sh`Copy it to a directory on that PATH: install ${found} /usr/local/bin/etcd`,
      )
    },
  },
]
