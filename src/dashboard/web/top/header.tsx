import { Eye, Moon, Sun } from 'lucide-react'
import { type ReactNode, useState } from 'react'
import { useLink, useSection } from '../data/live.js'
import { chooseTheme, currentTheme } from '../data/theme.js'
import logo from '../logo.svg'
import { type State, Status } from '../parts/status.js'

const apiStates = {
  connecting: { tone: 'unknown', label: 'Connecting to the API' },
  available: { tone: 'good', label: 'API available' },
  down: { tone: 'bad', label: 'API down' },
} satisfies Record<string, State>

export function Header(): ReactNode {
  const { name, kind, server } = useSection('cluster')
  const api = apiStates[useSection('api').state]
  const isLost = useLink() === 'lost'
  return (
    <header className="header">
      <title>{`${name} · Quorate`}</title>
      <img src={logo} alt="" width={26} height={26} />
      <span className="brand">Quorate</span>
      <h1>{name}</h1>
      <span className="mono muted server">{server}</span>
      {kind === 'other' && (
        <span className="chip">
          <Eye className="icon" />
          Read-only
        </span>
      )}
      <span className="spacer" />
      {isLost ? <Status tone="unknown" label="Disconnected" /> : <Status {...api} />}
      <ThemeToggle />
    </header>
  )
}

function ThemeToggle(): ReactNode {
  const [theme, setTheme] = useState(currentTheme)
  const other = theme === 'dark' ? 'light' : 'dark'
  const toggle = (): void => {
    chooseTheme(other)
    setTheme(other)
  }
  return (
    <button type="button" className="icon-button" aria-label={`Switch to the ${other} theme`} onClick={toggle}>
      {theme === 'dark' ? <Sun className="icon" /> : <Moon className="icon" />}
    </button>
  )
}
