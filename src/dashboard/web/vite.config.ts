import { defineConfig } from 'vite'

// The page is served under a path that contains a token, and its Content-Security-Policy allows no inline code or data URLs.
export default defineConfig({
  base: './',
  logLevel: 'warn',
  build: {
    assetsDir: '',
    assetsInlineLimit: 0,
    modulePreload: false,
    reportCompressedSize: false,
    license: { fileName: 'licenses.md' },
    // The libraries' "use client" directives matter only to React Server Components.
    rolldownOptions: { onwarn: (warning, warn) => warning.code !== 'MODULE_LEVEL_DIRECTIVE' && warn(warning) },
  },
})
