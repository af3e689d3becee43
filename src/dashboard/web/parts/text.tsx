import { Check, Copy } from 'lucide-react'
import { type ReactNode, useState } from 'react'
import { StatusMessage } from './status.js'

/** Shows the parts of a message that are between backticks as code. */
export function Prose({ text }: { readonly text: string }): ReactNode {
  return text.split(/`([^`]+)`/).map((part, at) => (at % 2 === 1 ? <code key={at}>{part}</code> : part))
}

export function ErrorText({ text }: { readonly text: string | undefined }): ReactNode {
  if (!text) return null
  return (
    <div role="alert">
      <StatusMessage tone="bad">
        <Prose text={text} />
      </StatusMessage>
    </div>
  )
}

export function Command({ text, canCopy = true }: { readonly text: string; readonly canCopy?: boolean }): ReactNode {
  const [isCopied, setIsCopied] = useState(false)
  const copy = async (): Promise<void> => {
    await navigator.clipboard.writeText(text)
    setIsCopied(true)
  }
  return (
    <div className="command">
      <pre>{text}</pre>
      {canCopy && (
        <button
          type="button"
          className="icon-button"
          aria-label={isCopied ? 'Copied' : 'Copy the command'}
          onClick={copy}
          onBlur={() => setIsCopied(false)}
        >
          {isCopied ? <Check className="icon" /> : <Copy className="icon" />}
        </button>
      )}
    </div>
  )
}
