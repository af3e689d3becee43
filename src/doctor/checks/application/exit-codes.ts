const signals: Readonly<Record<number, string>> = {
  4: 'SIGILL: illegal CPU instruction',
  6: 'SIGABRT: aborted, for example after a failed assertion',
  7: 'SIGBUS: invalid memory access',
  8: 'SIGFPE: arithmetic error, such as division by zero',
  9: 'SIGKILL: killed by another process',
  11: 'SIGSEGV: segmentation fault',
  15: 'SIGTERM: terminated by another process',
}

const codes: Readonly<Record<number, string>> = {
  126: 'command is not executable or permission was denied',
  127: 'command not found',
}

/** Returns the conventional shell meaning of an exit code, or undefined if the code is specific to the application. */
export function exitCodeMeaning(code: number): string | undefined {
  return codes[code] ?? signals[code - 128]
}
