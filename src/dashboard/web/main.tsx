import '@fontsource/inter/latin-400.css'
import '@fontsource/inter/latin-600.css'
import '@fontsource/jetbrains-mono/latin-400.css'
import './styles/theme.css'
import './styles/layout.css'
import './styles/parts.css'
import './styles/map.css'
import './styles/timeline.css'
import './styles/side.css'
import { QueryClient, QueryClientProvider } from '@tanstack/react-query'
import { createRoot } from 'react-dom/client'
import { App } from './app.js'
import { followUpdates } from './data/live.js'
import { restoreTheme } from './data/theme.js'

// The server is on this machine, so it is reachable even if the browser considers itself offline.
const queries = new QueryClient({
  defaultOptions: { queries: { retry: false, gcTime: 0, networkMode: 'always' }, mutations: { networkMode: 'always' } },
})

restoreTheme()
void followUpdates()
createRoot(document.getElementById('root') as HTMLElement).render(
  <QueryClientProvider client={queries}>
    <App />
  </QueryClientProvider>,
)
