/** Builds the images that Kubernetes' end-to-end tests need in addition to those of the conformance tests. Nothing is pulled. */
import { binaryPath, buildBinaries } from '../../support/kubernetes/binaries.js'
import { buildCsiImages } from './csi-images.js'
import { readImageNames } from './image-names.js'
import { make, type TestImage, testImages } from './images.js'
import { programFiles } from './program-files.js'

const agnhostPrograms = ['dnsmasq', 'findmnt', 'ip', 'nsenter', 'printenv', 'socat', 'ss']
/** Programs of this machine that tests start in containers or on nodes. */
export const programsOfExtraImages = [...agnhostPrograms, 'losetup', 'mkfs.ext4']

/** Stands in for `coredns -conf FILE`. A test uses it only to serve the records of a `hosts` block. */
const coredns = `#!/bin/sh
sed -n '/hosts {/,/}/{/[{}]/!p}' "$2" >/tmp/hosts
exec dnsmasq --no-daemon --no-resolv --no-hosts --addn-hosts=/tmp/hosts
`

/** Returns the conformance images and the additional ones. The agnhost image has more programs than conformance needs. */
export async function buildAllImages(): Promise<TestImage[]> {
  buildBinaries(['regression-issue-74839'])
  const image = await readImageNames()
  return [
    ...(await testImages([
      ...agnhostPrograms.flatMap((name) => programFiles(name, `usr/bin/${name}`)),
      { path: 'coredns', content: coredns, mode: 0o755 },
    ])),
    make([image('NonRoot')], [], { user: '1234' }),
    make([image('RegressionIssue74839')], programFiles(binaryPath('regression-issue-74839'), 'server'), {
      entrypoint: ['/server'],
    }),
    ...buildCsiImages(),
  ]
}
