/** The completion script for each shell. It calls `quorate complete`, and falls back to file names if there is no candidate. */
export const completionScripts = {
  bash: `_quorate() {
  local IFS=$'\\n'
  COMPREPLY=($(quorate complete -- "\${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null))
}
complete -o default -F _quorate quorate
`,
  zsh: `_quorate() {
  local -a found
  found=(\${(f)"$(quorate complete -- "\${(@)words[2,CURRENT]}" 2>/dev/null)"})
  if (( $#found )); then compadd -- $found; else _files; fi
}
compdef _quorate quorate
`,
  fish: `function __quorate
  set -l words (commandline -opc)
  set -l found (quorate complete -- $words[2..] (commandline -ct) 2>/dev/null)
  if set -q found[1]
    printf '%s\\n' $found
  else
    __fish_complete_path (commandline -ct)
  end
end
complete -c quorate -f -a '(__quorate)'
`,
} as const

export type Shell = keyof typeof completionScripts
