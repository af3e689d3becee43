/**
 * A wrapper that makes runc start containers without cgroups, for a node whose user cannot create any. It replaces the `disable_cgroup`
 * setting, which containerd 2 removed. In a user namespace, runc tolerates unwritable cgroups only if the container's OCI configuration
 * has neither a cgroup path nor limits, so the wrapper removes both.
 */
import { quotedWord } from '../../../base/shell-word.js'

const removeCgroups = `const fs = require("node:fs")
const file = process.argv[1]
const spec = JSON.parse(fs.readFileSync(file, "utf8"))
delete spec.linux.cgroupsPath
spec.linux.resources = { devices: spec.linux.resources?.devices }
fs.writeFileSync(file, JSON.stringify(spec))`

/** Returns the script. `node` is the path of Node.js. containerd passes `--bundle` only when it creates a container. */
export function runcWrapper(node: string): string {
  return `#!/bin/sh
previous=
for each; do
  if [ "$previous" = --bundle ]; then ${quotedWord(node)} -e ${quotedWord(removeCgroups)} "$each/config.json" </dev/null || exit; fi
  previous="$each"
done
exec runc "$@"
`
}
