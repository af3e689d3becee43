/** Every state has an icon of its own shape and a label, so that color is never the only signal. */
import { CircleCheck, CircleDashed, CirclePause, CircleX, type LucideIcon, TriangleAlert } from 'lucide-react'
import type { ReactNode } from 'react'

export type Tone = 'good' | 'warning' | 'bad' | 'paused' | 'unknown'

export interface State {
  readonly tone: Tone
  readonly label: string
}

const icons: Readonly<Record<Tone, LucideIcon>> = {
  good: CircleCheck,
  warning: TriangleAlert,
  bad: CircleX,
  paused: CirclePause,
  unknown: CircleDashed,
}

/** Pass a label if no text next to the icon states the same. */
export function ToneIcon({ tone, label }: { readonly tone: Tone; readonly label?: string }): ReactNode {
  const Icon = icons[tone]
  return label ? (
    <Icon className={`icon tone-${tone}`} role="img" aria-label={label} />
  ) : (
    <Icon className={`icon tone-${tone}`} aria-hidden />
  )
}

export function Status({ tone, label }: State): ReactNode {
  return (
    <span className={`status tone-${tone}`}>
      <ToneIcon tone={tone} />
      {label}
    </span>
  )
}

export function StatusMessage({ tone, children }: { readonly tone: Tone; readonly children: ReactNode }): ReactNode {
  return (
    <p className="status-message">
      <ToneIcon tone={tone} />
      <span>{children}</span>
    </p>
  )
}
