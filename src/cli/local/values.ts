import { InvalidArgumentError, Option } from 'commander'
import { durationMs } from '../../component-base/flags/flags.js'

/** Parses a flag value. Like the other parsers here, it throws Commander's InvalidArgumentError. */
export function wholeNumber(text: string): number {
  if (!/^\d+$/.test(text)) throw new InvalidArgumentError('Specify a whole number.')
  return Number(text)
}

export function countingNumber(text: string): number {
  const number = wholeNumber(text)
  if (number === 0) throw new InvalidArgumentError('Specify 1 or more.')
  return number
}

export function portNumber(text: string): number {
  const port = wholeNumber(text)
  if (port > 65_535) throw new InvalidArgumentError('Specify a port from 0 to 65535.')
  return port
}

/** Parses comma-separated ports, or "none". The ports of a repeated flag add up. */
export function portList(text: string, earlier: readonly number[] = []): number[] {
  const ports = text === 'none' ? [] : text.split(',').map((each) => (/^\d+$/.test(each.trim()) ? Number(each) : 0))
  if (ports.some((port) => port < 1 || port > 65_535))
    throw new InvalidArgumentError('Specify comma-separated ports from 1 to 65535, or "none".')
  return [...new Set([...earlier, ...ports])].sort((one, other) => one - other)
}

export function duration(text: string): number {
  const invalid = () => new InvalidArgumentError('Specify a duration such as 90s or 2m.')
  const ms = durationMs(text, invalid)
  if (ms < 0) throw invalid()
  return ms
}

/** Limits a flag to its choices. `suggest` receives any other value in lowercase, and returns the flags that the user may have meant. */
export function withChoices(option: Option, choices: readonly string[], suggest: (value: string) => string | undefined): Option {
  return option.choices(choices).argParser((value) => {
    if (choices.includes(value)) return value
    const meant = suggest(value.toLowerCase())
    throw new InvalidArgumentError(`Allowed choices are ${choices.join(', ')}.${meant ? ` Did you mean ${meant}?` : ''}`)
  })
}

export function waitOption(description: string): Option {
  return new Option('--wait <duration>', description).argParser(duration).default(duration('2m'), '2m')
}
