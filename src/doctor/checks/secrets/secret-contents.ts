import type { Check } from '../../check.js'
import { PartlyChecked } from '../../partly-checked.js'
import { certificateFindings } from './certificates.js'
import { pullSecretSuspects } from './pull-secrets.js'
import { variableSuspects } from './variables.js'

/** The only check that reads the values of Secrets. No finding contains a value, or an error that could quote one. */
export const secretContents: Check = {
  id: 'secret-contents',
  area: 'application',
  title: 'Secrets with trailing whitespace, the wrong registry or an unusable certificate (needs --read-secrets)',
  explanation: {
    reads: 'The Secrets of failing pods and of Ingresses.',
    manually: 'Decode the value, and look at its last byte, its registries, or its names and dates.',
    commands: ["kubectl get secret NAME -n NAMESPACE -o 'jsonpath={.data.KEY}' | base64 -d | tail -c 1 | od -c"],
  },
  async run(cluster) {
    const { secretData } = cluster
    const suspects = (await Promise.all([variableSuspects(cluster), pullSecretSuspects(cluster)])).flat()
    if (secretData)
      return (await Promise.all([...suspects.map((inspect) => inspect(secretData)), certificateFindings(cluster, secretData)])).flat()
    if (suspects.length > 0) throw new PartlyChecked('failing pods use Secrets. To check their contents, pass --read-secrets', [])
    return []
  },
}
