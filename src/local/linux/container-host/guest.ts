/**
 * Runs containerd, the kubelet and the inner ends of the relays inside a container host. In the host's namespaces, paths and addresses are
 * the same as on a real node.
 */
import { existsSync } from 'node:fs'
import type { ComponentDeps, RunningComponent } from '../../../base/component.js'
import { QuorateError } from '../../../base/errors.js'
import { writeFileAtomically } from '../../../base/node/files.js'
import { runProgram } from '../../../base/node/run-program.js'
import { running } from '../../../component-base/components/component.js'
import { startKubeletComponent } from '../../../components/kubelet/main.js'
import { serveControl } from '../../../base/node/control-socket.js'
import { warning } from '../../../base/warning.js'
import { addRangeArguments, isRoutableLoopback } from '../../../manifests/load-balancer-range.js'
import { type ContainerHostConfig, socketDirectory, socketNames } from './config.js'
import { startContainerd } from './containerd.js'
import { relay } from '../../relay.js'
import { serveTunnel } from './tunnel.js'

const proxyPort = 3_128

export function startGuest(config: ContainerHostConfig, deps: ComponentDeps): RunningComponent {
  const {
    name,
    addresses: [address = ''],
    kubeletPort,
    cniDir,
    cgroupRoot,
    loadBalancerCidr = '',
  } = config
  const place = (socket: string) => `${socketDirectory}/${socket}`
  const component = running(async (fail) => {
    const relays = await Promise.all([
      ...config.apiServers.map(({ host, port }) => relay({ host, port }, { path: place(socketNames.api(port)) })),
      relay({ host: '127.0.0.1', port: proxyPort }, { path: place(socketNames.proxy) }),
      relay({ path: place(socketNames.kubelet) }, { host: address, port: kubeletPort }),
      serveTunnel(place(socketNames.tunnel)),
      ...config.registries.map(({ port, socket }) => relay({ host: '127.0.0.1', port }, { path: place(socket) })),
    ])
    for (const { path, content } of config.hostsFiles) {
      // /etc is new at each boot, so an existing file comes from `extraMounts`.
      if (existsSync(path))
        deps.logger.warn(warning('Using the mounted registry configuration instead of generating one', { chosenWith: 'extraMounts' }), {
          path,
        })
      else writeFileAtomically(path, content)
    }
    if (isRoutableLoopback(loadBalancerCidr)) await runProgram('ip', addRangeArguments(loadBalancerCidr))
    const containerd = await startContainerd({
      ...deps,
      cniDir,
      socket: place(socketNames.containerd),
      proxy: `http://127.0.0.1:${proxyPort}`,
      cgroups: cgroupRoot !== undefined,
      rootless: config.rootless,
    })
    const { kubeletFlags, kubeletVersion } = config
    const kubelet = startKubeletComponent(kubeletFlags, { ...deps, kubeletVersion, hostname: name, resolvePath: (path) => path })
    kubelet.done.catch(fail)
    const control = await serveControl(place(socketNames.control), ({ op }) => {
      if (op === 'ready') return kubelet.ready
      if (op !== 'stop') throw new QuorateError('BadRequest', `unknown operation ${op}`)
      // The host exits with this process, so the caller sees the connection close instead of a response.
      return component.stop()
    })
    return {
      async stop(how) {
        await kubelet.stop(how)
        containerd.stop()
        for (const each of relays) each.close()
        await control.close()
      },
    }
  })
  return component
}
