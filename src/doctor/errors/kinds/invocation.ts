/** The programs that are started wrongly. */
import { inPod, isComponent, showCommand } from './advice.js'
import type { Rule } from './failure-kind.js'

const argsStep = "the container's command replaces the image's ENTRYPOINT, and args replaces its CMD. Each word needs an entry of its own."

export const invocationRules: readonly Rule[] = [
  {
    id: 'wrong-argument-count',
    patterns: [/(?:accepts|requires) (?:at (?:most|least) |between \d+ and )?\d+ arg\(s\)|too many (?:positional )?arguments/i],
    explain: (error) => ({
      cause: 'gets too many or too few arguments',
      remedy: `Remove the stray word or add the missing one. A space can have separated a value from its flag, so write --flag=value.${isComponent(error) ? '' : ` ${inPod(error, argsStep)}`}`,
    }),
  },
  {
    id: 'missing-flag',
    patterns: [
      /required flag\(s\) "(?<flag>[\w.-]{1,100})"|arguments are required: (?<option>[\w.-]{1,100})/,
      /(?<![\w-])(?<option>--[a-z][\w.-]{1,100})["']? (?:flag |option |argument )?(?:is required(?! only| if| when)|must be (?:set|specified|provided))/,
    ],
    explain: (error, { flag, option }) => ({
      cause: `needs the argument ${option ?? `--${flag}`}`,
      remedy: `Add it to the command line.${isComponent(error) ? '' : ` ${inPod(error, argsStep)}`}`,
    }),
  },
  {
    id: 'unknown-command',
    patterns: [
      /unknown command "(?<word>[\w./-]{1,100})" for "/,
      /(?:No such command|invalid choice:|[Mm]issing script:) ["']?(?<word>[\w:./-]{0,100}\w)/,
    ],
    explain: (error, { word }) => ({
      cause: `does not know the subcommand ${word}`,
      remedy: `Correct it, or use a version that has it.${isComponent(error) ? '' : ` ${inPod(error, argsStep)}`}`,
      commands: isComponent(error) ? [] : [showCommand(error)],
    }),
  },
  {
    id: 'prints-usage',
    patterns: [/^\s*[Uu]sage(?: of \S+)?:(?:\s|$)/],
    canPass: true,
    explain: (error) => ({
      cause: 'prints its usage instead of running, so it lacks a subcommand or gets an argument that this version does not know',
      remedy: `Add the subcommand, or correct the arguments.${isComponent(error) ? '' : ` ${inPod(error, argsStep)}`}`,
      commands: isComponent(error) ? [] : [showCommand(error)],
    }),
  },
  {
    id: 'nothing-to-run',
    patterns: [/no main manifest attribute|requires jar file specification|Container command (?:\S+ )?not found|no command specified/i],
    explain: (error) => ({
      cause: 'does not find the application that its container should start',
      remedy: "Build the application into the image and check its ENTRYPOINT, or correct the container's command or the image's tag.",
      commands: [showCommand(error)],
    }),
  },
  {
    id: 'runtime-too-old',
    patterns: [
      /UnsupportedClassVersionError|version `?GLIBC(?:XX)?_[\d.]+'? not found/,
      /must install or update \.NET|compatible framework version|requires a greater version of Jenkins/,
    ],
    isForPods: true,
    explain: () => ({
      cause: 'was built for a newer runtime than its image has',
      remedy: 'Use a base image with the version that built the program, or build the program for the version in the image.',
    }),
  },
]
