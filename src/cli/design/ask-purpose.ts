import { createInterface } from 'node:readline'
import type { Readable, Writable } from 'node:stream'
import { type Purpose, purposes } from '../../design/hosting.js'

const question = `What is the cluster for?
${purposes.map((purpose, index) => `  ${index + 1}. ${purpose}\n`).join('')}`
const prompt = 'Enter a number or name, or press Enter to skip: '

/** Asks until the answer is valid. Returns undefined if the user skips the question or closes the input. */
export async function askPurpose(input: Readable, output: Writable): Promise<Purpose | undefined> {
  output.write(question + prompt)
  const lines = createInterface({ input })
  try {
    for await (const line of lines) {
      const answer = line.trim().toLowerCase()
      const purpose = purposes.find((each, index) => answer === each || answer === String(index + 1))
      if (purpose || answer === '') return purpose
      output.write(prompt)
    }
    return undefined
  } finally {
    lines.close()
    output.write('\n')
  }
}
