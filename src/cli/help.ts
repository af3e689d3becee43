/** `quorate help` prints the help of any command, or a help topic. */
import type { Command } from 'commander'
import { withExamples } from '../component-base/help-examples.js'
import { topicText } from './help-layout.js'

export function addHelp(program: Command): void {
  const help = program
    .command('help')
    .description('Show help for a command or topic')
    .argument('[command...]', 'Name of the command, followed by any subcommands, or the topic "commands" or "components"')
    .action(async (words: string[]) => {
      const topic = topicText(program, words.join(' '))
      if (topic !== undefined) return console.log(topic)
      let command = program
      for (const word of words) {
        const named = command.commands.find((each) => each.name() === word)
        if (!named) return command.error(`error: unknown command '${word}'`)
        command = named
      }
      await program.parseAsync([...words, '--help'], { from: 'user' })
    })
  withExamples(help, [
    ['quorate help up', 'Show help for a command'],
    ['quorate help node add', 'Show help for a subcommand'],
    ['quorate help components', 'List the commands that run a cluster component'],
  ])
}
