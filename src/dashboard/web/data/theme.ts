/** The page follows the system's theme until the user chooses one. The browser keeps that choice. */
export type Theme = 'light' | 'dark'

const storageKey = 'theme'

export function currentTheme(): Theme {
  const chosen = document.documentElement.dataset.theme
  return (chosen ? chosen === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches) ? 'dark' : 'light'
}

export function chooseTheme(theme: Theme): void {
  document.documentElement.dataset.theme = theme
  storage()?.setItem(storageKey, theme)
}

export function restoreTheme(): void {
  const theme = storage()?.getItem(storageKey)
  if (theme) document.documentElement.dataset.theme = theme
}

/** Returns undefined if the browser blocks site data. */
function storage(): Storage | undefined {
  try {
    return localStorage
  } catch {
    return undefined
  }
}
