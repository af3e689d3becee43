import { createInterface } from 'node:readline'

/** Asks for confirmation on standard input, which can be a pipe (`yes | quorate reset`). Empty input means no. */
export async function askConfirmation(question: string): Promise<boolean> {
  process.stdout.write(question)
  const lines = createInterface({ input: process.stdin })
  try {
    for await (const line of lines) {
      // Only a terminal echoes the input.
      if (!process.stdin.isTTY) console.log(line)
      return /^y(es)?$/i.test(line.trim())
    }
    return false
  } finally {
    lines.close()
  }
}
