/** Implements --print-manifests, which prints the objects that install a component, for `kubectl apply -f -`. */
import { writeYaml } from '../api/codec/yaml/write-yaml.js'
import type { KubeObject } from '../api/object.js'
import type { RunningComponent } from '../base/component.js'

export function printedManifests(objects: readonly KubeObject[]): RunningComponent {
  const written = new Promise<void>((resolve) => {
    process.stdout.write(objects.map((object) => `---\n${writeYaml(object)}`).join(''), () => resolve())
  })
  return { ready: written, done: written, stop: () => written }
}
