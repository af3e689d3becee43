/** Runs on the emulated machine. It writes the built-in images, and prints the mounts that a component's container gets there. */
import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { hostBinds } from '../../../../src/kubelet/runtimes/cri/components/installation.js'
import { imageArchitecture } from '../../../../src/local/linux/container-host/image-archive.js'
import { demoArchive, pauseArchive } from '../../../../src/local/providers/hosts/software/demo-image.js'

const applets = execFileSync('busybox', ['--list'], { encoding: 'utf8' }).trim().split('\n')
const busybox = { binary: readFileSync('/usr/bin/busybox'), applets, libraries: new Map<string, Uint8Array>() }
writeFileSync('pause.tar', pauseArchive(busybox, imageArchitecture))
writeFileSync('demo.tar', demoArchive(busybox, imageArchitecture))
console.log(JSON.stringify(hostBinds(process.execPath, { node: process.execPath, entry: process.argv[2] as string })))
