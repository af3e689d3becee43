/** The entry point of `quorate lab-gateway --config FILE`, with which `up` runs a half of a lab's gateway. Only this bundle has the command. */
import { readFileSync } from 'node:fs'
import type { InnerGatewayConfig, OuterGatewayConfig } from '../../local/providers/hosts/gateway/config.js'
import { runCommand } from '../run-command.js'
import { runConfigured } from '../run-configured.js'

runCommand(async ([, flag, file = '']) => {
  // bin/prepare-caches.js loads each bundle this way.
  if (flag === '--help') return console.log('Usage: quorate lab-gateway --config FILE')
  const config = JSON.parse(readFileSync(file, 'utf8')) as InnerGatewayConfig | OuterGatewayConfig
  await runConfigured('gateway', [], async (deps, write) =>
    config.kind === 'inner-gateway'
      ? (await import('../../local/providers/hosts/gateway/inner.js')).startInnerGateway(config)
      : (await import('../../local/providers/hosts/gateway/outer.js')).startOuterGateway(config, deps, write),
  )
  // Child processes and sockets could otherwise keep this process alive.
  process.exit()
})
