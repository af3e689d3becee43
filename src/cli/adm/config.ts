/** `quorate config` prints, validates and migrates kubeadm configuration files. */
import { writeFileSync } from 'node:fs'
import type { Command } from 'commander'
import { validateComponents } from '../../adm/config/components.js'
import { validateAll } from '../../adm/config/load.js'
import { type ComponentKind, componentKinds, defaultsOf, migrated } from '../../adm/config/print.js'
import { machineFacts } from '../../adm/machine/facts.js'
import { QuorateError } from '../../base/errors.js'
import { withExamples } from '../../component-base/help-examples.js'
import { addConfigImages } from './config-images.js'
import { addLoadBalancerConfig } from './load-balancer.js'
import { addIgnoredOptions, listOption, readText } from './options.js'
import { printWarning } from './output.js'

export function addConfig(program: Command): void {
  const config = program.command('config').description('Print, validate and migrate configuration files, and list or pull images')
  const print = addIgnoredOptions(config.command('print').description('Print a default configuration'), '--kubeconfig <file>')
  const initDefaults = print
    .command('init-defaults')
    .description('Print the default configuration for "quorate init"')
    .addOption(
      listOption('--component-configs <kinds>', `Comma-separated component configurations to include: ${componentKinds.join(', ')}`),
    )
    .action(({ componentConfigs = [] }: { componentConfigs?: readonly string[] }) => {
      process.stdout.write(defaultsOf.init(componentConfigs.map(componentKind)))
    })
  withExamples(initDefaults, [
    ['quorate config print init-defaults > kubeadm.yaml', 'Save the defaults to a file that you can edit'],
    ['quorate config print init-defaults --component-configs KubeletConfiguration', 'Include the default kubelet configuration'],
  ])
  for (const name of ['join', 'reset', 'upgrade'] as const) {
    const defaults = print
      .command(`${name}-defaults`)
      .description(`Print the default configuration for "quorate ${name}"`)
      .action(() => {
        process.stdout.write(defaultsOf[name]())
      })
    withExamples(defaults, [[`quorate config print ${name}-defaults > ${name}.yaml`, 'Save the defaults to a file that you can edit']])
  }
  addConfigImages(config)
  addLoadBalancerConfig(config)
  const validate = addIgnoredOptions(config.command('validate'), '--kubeconfig <file>', '--allow-experimental-api')
    .description('Validate a configuration file and report all errors')
    .requiredOption('--config <file>', 'Configuration file to validate, or - for standard input')
    .option('--allow-deprecated-api', 'Do not warn about a deprecated apiVersion')
    .action(async ({ config: file, allowDeprecatedApi }: { config: string; allowDeprecatedApi?: true }) => {
      const text = readText(file)
      const facts = machineFacts()
      const { warnings } = validateAll(text, file, facts)
      if (!allowDeprecatedApi) for (const warning of warnings) printWarning(warning)
      const { warnings: ignored, unchecked } = await validateComponents(text, file, facts)
      for (const warning of [...ignored, ...unchecked]) printWarning(warning)
      console.log(unchecked.length === 0 ? 'ok' : 'ok, except for the settings that were not checked')
    })
  withExamples(validate, [['quorate config validate --config kubeadm.yaml', 'Validate a file before you use it']])
  const migrate = addIgnoredOptions(config.command('migrate'), '--kubeconfig <file>', '--allow-experimental-api')
    .description('Convert a configuration file from kubeadm.k8s.io/v1beta3 to v1beta4')
    .requiredOption('--old-config <file>', 'Configuration file to convert, or - for standard input')
    .option('--new-config <file>', 'File to write the converted configuration to (default: standard output)')
    .action(({ oldConfig, newConfig }: { oldConfig: string; newConfig?: string }) => {
      const text = migrated(readText(oldConfig), oldConfig)
      if (newConfig === undefined) process.stdout.write(text)
      else writeFileSync(newConfig, text, { mode: 0o600 })
    })
  withExamples(migrate, [
    ['quorate config migrate --old-config old.yaml --new-config kubeadm.yaml', 'Convert a v1beta3 file and save the result'],
  ])
}

function componentKind(name: string): ComponentKind {
  const kind = componentKinds.find((each) => each === name)
  if (kind) return kind
  throw new QuorateError('BadUsage', `--component-configs: unknown kind "${name}"`, {
    remedy: `Specify one or more of: ${componentKinds.join(', ')}.`,
  })
}
