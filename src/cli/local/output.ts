import { Option } from 'commander'

export function outputOption(): Option {
  return new Option('-o, --output <format>', 'Machine-readable output format').choices(['json'])
}
