/** A browser moves the focus to the body when the focused element is removed, as when the Start button replaces Kill. */

/** Moves the focus to the nearest remaining ancestor with a `tabindex` instead. Use it as the `ref` of a container. */
export function keepFocus(container: HTMLElement | null): (() => void) | undefined {
  if (!container) return undefined
  /** The element that last had the focus, and its ancestors. */
  let path: HTMLElement[] = []
  const notePath = (event: FocusEvent): void => {
    path = event.composedPath().filter((each) => each instanceof HTMLElement)
  }
  const observer = new MutationObserver(() => {
    if (path[0]?.isConnected !== false) return
    const heir = path.find((each) => each.isConnected && each.hasAttribute('tabindex'))
    path = []
    if (document.activeElement === document.body) heir?.focus({ preventScroll: true })
  })
  container.addEventListener('focusin', notePath)
  observer.observe(container, { childList: true, subtree: true })
  return () => {
    container.removeEventListener('focusin', notePath)
    observer.disconnect()
  }
}
