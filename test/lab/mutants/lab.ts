/** Creates the lab in which the applications run, with their images and operators. */
import { rmSync, writeFileSync } from 'node:fs'
import { delimiter, dirname, join, resolve } from 'node:path'
import type { KubeObject, UnknownObject } from '../../../src/api/object.js'
import { silentLogger } from '../../../src/base/logger.js'
import { realRandom } from '../../../src/base/random.js'
import { realClock } from '../../../src/base/real-clock.js'
import type { Client, ResourceClient } from '../../../src/client/client.js'
import { connectKubeconfig } from '../../../src/client/kubeconfig/connect.js'
import { type DiscoveredResource, discover, kindKey } from '../../../src/client/served-resources.js'
import { command, type TestCluster } from '../../support/cluster.js'
import { must } from '../../support/programs.js'
import type { Application } from './application.js'
import { buildImage } from './images.js'

export interface Lab {
  readonly client: Client
  /** A directory for temporary files. */
  readonly directory: string
  /** The environment of an administrator who has a kubeconfig, kubectl, helm and quorate, but no access to the hosts. */
  readonly env: Readonly<Record<string, string>>
  resourceOf(object: KubeObject): DiscoveredResource
  /** Returns the client for an object's kind, and the namespace to pass to it. */
  locate(object: KubeObject, namespace: string): readonly [ResourceClient<UnknownObject>, string]
}

export const clock = realClock()
const buildTimeoutMs = 1_200_000
const certManager = join(import.meta.dirname, 'cert-manager')

/** Go caches its work, so only the first build takes minutes. */
export async function buildHelm(helm: string): Promise<void> {
  const cwd = join(import.meta.dirname, '../../system/interop/helm')
  await must('go', ['build', '-o', helm, 'helm.sh/helm/v3/cmd/helm'], { cwd, timeoutMs: buildTimeoutMs })
}

export async function prepareLab(
  cluster: TestCluster,
  applications: readonly Pick<Application, 'images' | 'directory' | 'operators'>[],
  helm: string,
): Promise<Lab> {
  const { home, kubeconfig } = cluster
  const images = applications.flatMap(({ images, directory }) => Object.entries(images).map((image) => [...image, directory] as const))
  for (const image of new Map(images.map((each) => [each[0], each])).values()) await load(cluster, buildImage(...image))
  for (const operator of new Set(applications.flatMap(({ operators = [] }) => operators))) {
    if (operator !== 'cert-manager') throw new Error(`cannot install the operator ${operator}: only cert-manager is available`)
    await installCertManager(cluster, dirname(helm))
  }
  writeFileSync(join(home, 'quorate'), `#!/bin/sh\nexec "${process.execPath}" "${command}" "$@"\n`, { mode: 0o755 })
  const client = connectKubeconfig(
    kubeconfig,
    { clock, random: realRandom(), logger: silentLogger, resolvePath: resolve },
    { userAgent: 'kubectl' },
  )
  const served = new Map((await discover(client)).all.filter(({ kind }) => kind).map((each) => [kindKey(each), each]))
  const resourceOf = ({ apiVersion, kind }: KubeObject): DiscoveredResource => {
    const found = served.get(`${apiVersion}/${kind}`)
    if (!found) throw new Error(`the lab does not serve ${apiVersion} ${kind}`)
    return found
  }
  const PATH = [home, dirname(helm), process.env.PATH].join(delimiter)
  return {
    client,
    directory: home,
    env: { KUBECONFIG: kubeconfig, HOME: home, QUORATE_HOME: join(home, 'no-clusters'), PATH, NO_COLOR: '1' },
    resourceOf,
    locate: (object, namespace) => [client.resource<UnknownObject>(resourceOf(object)), resourceOf(object).namespaced ? namespace : ''],
  }
}

async function load(cluster: TestCluster, archive: Uint8Array): Promise<void> {
  const file = join(cluster.home, 'image.tar')
  writeFileSync(file, archive)
  await cluster.quorate('load', file)
  rmSync(file)
}

async function installCertManager(cluster: TestCluster, directory: string): Promise<void> {
  const go = (...args: string[]) => must('go', args, { cwd: certManager, env: { CGO_ENABLED: '0' }, timeoutMs: buildTimeoutMs })
  const binary = join(directory, 'cert-manager')
  await go('build', '-ldflags=-s -w', '-o', binary)
  await load(cluster, buildImage('registry.example.com/cert-manager-controller:v1', { programs: [binary] }, directory))
  const source = (await go('list', '-m', '-f', '{{.Dir}}', 'github.com/cert-manager/cert-manager')).trim()
  await cluster.kubectl('create', '-f', join(source, 'deploy/crds'))
  await cluster.kubectl('wait', '--for=condition=Established', 'crd', '--all')
  await cluster.kubectl('apply', '-f', join(certManager, 'manifests.yaml'))
  await cluster.kubectl('rollout', 'status', '-n', 'cert-manager', 'deployment/cert-manager')
}
