/** Asks for the purpose of the cluster. The caller decides whether a person is present to answer. */
import { createInterface } from 'node:readline'
import { type Purpose, purposes } from '../../design/hosting.js'

const question = `What is the cluster for? ${purposes.map((purpose, at) => `${at + 1}) ${purpose}`).join('  ')}  (Enter to skip): `

/** Accepts a purpose, its first letters or its number. Returns undefined for an empty line or the end of the input. */
export async function askPurpose(input: NodeJS.ReadableStream, write: (text: string) => void): Promise<Purpose | undefined> {
  const lines = createInterface({ input })
  try {
    write(question)
    for await (const line of lines) {
      const answer = line.trim().toLowerCase()
      if (answer === '') return undefined
      const purpose = purposes.find((each, at) => each.startsWith(answer) || answer === String(at + 1))
      if (purpose) return purpose
      write(`Enter a number from 1 to ${purposes.length}, or the name of a purpose.\n${question}`)
    }
    return undefined
  } finally {
    lines.close()
    write('\n')
  }
}
