/**
 * Certificates of a kubelet on disk, as upstream has them: each pair in a file of its own below --cert-dir, and `NAME-current.pem`
 * pointing to the one in force. Whoever reads that sees the old pair or the new one, whole.
 */
import { X509Certificate } from 'node:crypto'
import { readFileSync, renameSync, rmSync, symlinkSync } from 'node:fs'
import { basename, join } from 'node:path'
import { writeFileWhole } from '../base/node/files.js'
import type { KeyPair } from './certificates.js'

export type StoreName = 'kubelet-client' | 'kubelet-server'

export function currentFile(certDir: string, name: StoreName): string {
  return join(certDir, `${name}-current.pem`)
}

/** `certDir`: as a path of this machine. */
export function storePair(certDir: string, name: StoreName, { cert, key }: KeyPair, nowMs: number): void {
  const stamp = new Date(nowMs).toISOString().slice(0, 19).replaceAll(':', '-').replace('T', '-')
  const file = join(certDir, `${name}-${stamp}.pem`)
  writeFileWhole(file, `${cert.trimEnd()}\n${key}`, { durable: true })
  const current = currentFile(certDir, name)
  const beside = `${current}.new`
  rmSync(beside, { force: true })
  symlinkSync(basename(file), beside)
  renameSync(beside, current)
}

/** The pair in force; undefined: there is none that can be read. */
export function storedPair(certDir: string, name: StoreName): KeyPair | undefined {
  return readPairFile(currentFile(certDir, name))
}

export function readPairFile(file: string): KeyPair | undefined {
  try {
    const text = readFileSync(file, 'utf8')
    const [cert] = /-----BEGIN CERTIFICATE-----[\s\S]*-----END CERTIFICATE-----\n?/.exec(text) ?? []
    const [key] = /-----BEGIN [A-Z ]*PRIVATE KEY-----[\s\S]*?-----END [A-Z ]*PRIVATE KEY-----\n?/.exec(text) ?? []
    return cert && key ? { cert, key } : undefined
  } catch {
    return undefined
  }
}

export interface Lifetime {
  readonly fromMs: number
  readonly toMs: number
}

export function lifetimeOf(cert: string): Lifetime {
  const { validFrom, validTo } = new X509Certificate(cert)
  return { fromMs: Date.parse(validFrom), toMs: Date.parse(validTo) }
}

/** `ca`: a PEM bundle. */
export function isSignedBy(cert: string, ca: string): boolean {
  const authorities = ca.match(/-----BEGIN CERTIFICATE-----[\s\S]+?-----END CERTIFICATE-----/g) ?? []
  return authorities.some((pem) => new X509Certificate(cert).verify(new X509Certificate(pem).publicKey))
}

/** Whether a certificate that lies in the store is a later one of the same user in the same cluster, and not what an earlier one left there. */
export function succeeds(stored: string, own: string, ca: string | undefined): boolean {
  if (new X509Certificate(stored).subject !== new X509Certificate(own).subject) return false
  return lifetimeOf(stored).toMs > lifetimeOf(own).toMs && (ca === undefined || isSignedBy(stored, ca))
}

export function isInForce(cert: string, nowMs: number): boolean {
  const { fromMs, toMs } = lifetimeOf(cert)
  return fromMs <= nowMs && nowMs < toMs
}
