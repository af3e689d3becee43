/**
 * The ways in which a string can enter a bundle. objects.ts and calls.ts choose one for each string that the doctor has read. They run
 * twice: first with `Names`, which learns what the cluster vouches for, and then with `Redactor`.
 */
export interface Treatment {
  /** A name, reference, address or other value that the API or the kernel defines. It stays, and may then also stay in free text. */
  name(value: string): string
  /** A port that a container or Service declares. */
  port(value: number): void
  /** A value that no check reads. It is replaced whole. */
  hidden(value: string): string
  /** A log, a message or a path. */
  text(value: string): string
  /** The message of a container runtime that could not start a program. */
  startError(message: string): string
  /** An annotation that no check reads. */
  annotation(key: string, value: string): string
  /** A configuration file or command line of a Kubernetes component. */
  configuration(value: string): string
  /** The key of a label that selects objects. */
  selectorKey(key: string): string
  label(key: string, value: string): string
  /** An environment variable, or an entry of a ConfigMap. */
  variable(name: string, value: string): string
  /** An environment variable that takes its value from a key of a ConfigMap. */
  alias(name: string, key: string): void
  /** The command or arguments of an application, a probe or a hook. */
  command(words: readonly string[], options: CommandOptions): readonly string[]
}

export interface CommandOptions {
  readonly isInit: boolean
  /** The first word of a `command`, if it is the name or path of a program. */
  readonly program: string | undefined
}
