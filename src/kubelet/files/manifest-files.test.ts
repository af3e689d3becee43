import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { Pod } from '../../api/types/core-v1.js'
import { silentLogger } from '../../base/logger.js'
import { savedAs } from '../../base/testdata/saved-as.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { manifestText, type StaticPod } from '../../manifests/static-pod.js'
import { readYaml } from '../../api/codec/yaml/read-yaml.js'
import { ManifestDirectory } from './manifest-directory.js'

let directory: string
let file: string
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'manifest-files-'))
  file = join(directory, 'web.yaml')
})
afterEach(() => rmSync(directory, { recursive: true }))

function scan(content?: string | Buffer) {
  if (content !== undefined) writeFileSync(file, content)
  let pod: Pod | undefined
  const warnings: unknown[] = []
  const logger = { ...silentLogger, warn: (_: string, fields?: object) => void warnings.push(fields) }
  const onPods = (pods: readonly Pod[]) => void (pod = pods[0])
  const manifests = new ManifestDirectory({ directory, clock: new VirtualClock(), nodeName: 'cp-1', logger, onPods })
  manifests.start()
  manifests.stop()
  return { pod, warnings, error: manifests.errors.get('web.yaml') }
}

const manifest = 'apiVersion: v1\nkind: Pod\nmetadata:\n  name: web\nspec:\n  containers:\n  - name: c\n    image: nginx\n'

describe('a static pod manifest', () => {
  it.each(savedAs)('gives the same pod in %s', (_, save) => {
    const clean = scan(manifest)
    expect(clean.pod?.metadata.name).toBe('web-cp-1')
    expect(scan(save(`---\n${manifest}---\n`))).toEqual(clean)
  })

  it('has octal numbers, merges and YAML 1.1 booleans', () => {
    const volumes = '  volumes:\n  - name: v\n    downwardAPI: {defaultMode: 0400}\n'
    expect(scan(`${manifest}    <<: {workingDir: /w}\n${volumes}`).pod?.spec).toMatchObject({
      containers: [{ workingDir: '/w' }],
      volumes: [{ downwardAPI: { defaultMode: 0o400 } }],
    })
    expect(scan(`${manifest}  hostNetwork: yes\n`).pod?.spec?.hostNetwork).toBe(true)
  })

  it('keeps words such as no in string fields, but needs quotes around a number there', () => {
    const { pod } = scan(`${manifest}    command: [yes]\n    env: [{name: N, value: off}]\n  nodeSelector: {y: no}\n`)
    expect(pod?.spec).toMatchObject({ containers: [{ command: ['yes'], env: [{ name: 'N', value: 'off' }] }], nodeSelector: { y: 'no' } })
    expect(scan(`${manifest}    env: [{name: PORT, value: 80}]\n`).error).toContain('cannot unmarshal number')
  })

  it('runs with unknown fields and duplicate keys, and logs them', () => {
    const { pod, warnings } = scan(`${manifest}    image: httpd\n    comand: [sh]\n`)
    expect(pod?.spec?.containers[0]?.image).toBe('httpd')
    expect(warnings).toEqual([
      { problem: `${file}: line 9: key "image" already set in map` },
      { problem: `${file}: unknown field "spec.containers[0].comand"` },
    ])
  })

  it('is rejected with file, line and cause', () => {
    expect(scan(`${manifest}---\n${manifest}`).error).toContain(`${file}: line 9: found a second document`)
    expect(scan(Buffer.from(`${manifest}    workingDir: /zürich\n`, 'latin1')).error).toBe(`${file}: line 9: invalid UTF-8`)
  })

  it('is rejected above 10 MiB', () => {
    writeFileSync(file, manifest)
    truncateSync(file, 10 * 2 ** 20 + 1)
    expect(scan().error).toBe(`${file}: the file is larger than 10 MiB`)
  })

  it('that Quorate writes means the same to the API server', () => {
    const pod = { metadata: { name: 'no' }, spec: { containers: [{ env: [{ name: 'Y', value: '1_000' }] }] } }
    expect(readYaml(manifestText(pod as unknown as StaticPod), [])).toEqual(pod)
  })
})
