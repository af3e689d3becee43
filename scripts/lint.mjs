// Runs the checks in lint-checks.mjs, or the ones named as arguments. Prints the result of each and fails if any failed.
import { checkNames, runCheck } from './lint-checks.mjs'

const names = process.argv.length > 2 ? process.argv.slice(2) : checkNames
const unknown = names.find((name) => !checkNames.includes(name))
if (unknown) {
  console.error(`There is no check named ${unknown}. The checks are: ${checkNames.join(', ')}.`)
  process.exit(2)
}
for (const name of names) {
  const { passed, output } = await runCheck(name)
  console.log(output)
  if (!passed) process.exitCode = 1
}
