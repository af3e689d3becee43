/** The commands that run the components of Quorate and of its peer, the upstream control plane. */
import { join, resolve } from 'node:path'
import { isOnPath } from '../test/support/programs.js'
import { binaryPath, buildBinaries, type UpstreamBinary } from '../test/support/kubernetes/binaries.js'
import type { CommandOf } from '../test/support/kubernetes/control-plane.js'

/** `entry` is the path of a build's bin/quorate.js. BENCH_NODE_FLAGS passes Node.js flags to the API server, for example to profile it. */
export function quorateCommands(entry: string): CommandOf {
  return (component) => {
    const nodeFlags = component === 'kube-apiserver' ? (process.env['BENCH_NODE_FLAGS']?.split(' ') ?? []) : []
    return [process.execPath, ...nodeFlags, resolve(entry), component]
  }
}

/** Returns the commands of an envtest assets directory. */
export function commandsIn(directory: string): CommandOf {
  return (component) => [join(resolve(directory), component)]
}

/** Returns false if UPSTREAM=none leaves out upstream's side. */
export function wantsUpstream(): boolean {
  const value = process.env['UPSTREAM']
  if (value && value !== 'none') throw new Error(`UPSTREAM=${value}: the value must be "none" or empty`)
  return !value
}

/** Builds upstream binaries and returns their commands. Without Go, it prints why there is no peer and returns undefined. */
export function upstreamCommands(binaries: readonly UpstreamBinary[]): CommandOf | undefined {
  if (!wantsUpstream()) return undefined
  if (!isOnPath('go')) {
    console.log('Measuring Quorate alone, because go is not on the PATH. Install Go to build the upstream binaries and compare with them.')
    return undefined
  }
  buildBinaries(binaries)
  return (component) => [binaryPath(component)]
}

/** Returns the commands of the upstream etcd and kube-apiserver. Those in KUBEBUILDER_ASSETS take precedence and do not need Go. */
export function upstreamApi(): CommandOf | undefined {
  const assets = process.env['KUBEBUILDER_ASSETS']
  return assets && wantsUpstream() ? commandsIn(assets) : upstreamCommands(['etcd', 'kube-apiserver'])
}
