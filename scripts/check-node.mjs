// Rejects a version of Node.js that is too old.
const [major, minor] = process.versions.node.split('.').map(Number)
if (major < 20 || (major === 20 && minor < 19)) {
  console.error(
    `Quorate needs Node.js 20.19 or later, but this is ${process.version}. Install a current LTS release and run the same command again.`,
  )
  process.exit(1)
}
