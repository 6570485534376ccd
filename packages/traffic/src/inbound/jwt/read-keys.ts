import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import type { Clock } from '@lictor/base';
import { lookupHost, readAnswer } from '@lictor/base/system';
import type { JwtProvider } from '@lictor/mesh/internal';
import { type JwtKey, readKeySet, tlsOptionsForUrl } from '@lictor/pki/internal';

export type KeySource = NonNullable<JwtProvider['JSONWebKeySet']>;
type Remote = NonNullable<KeySource['Remote']>;

const MAX_BYTES = 1024 * 1024;
const DEFAULT_TIMEOUT_MS = 5000;
const MAX_TIMEOUT_MS = 60_000;

/** Reads a provider's keys from its entry, a file or a URL. @throws Error, whose message never quotes the keys */
export async function readKeys({ Local, Remote }: KeySource, clock: Clock, signal: AbortSignal): Promise<readonly JwtKey[]> {
  if (Remote !== undefined) return readKeySet((await download(Remote, clock, signal)).toString());
  if (Local === undefined) throw new Error('the provider has no key set');
  return readKeySet((Local.Filename === '' ? Buffer.from(Local.JWKS, 'base64') : await readFile(Local.Filename)).toString());
}

/** Follows no redirect, so that only the address in the entry is ever called (Istio CVE-2026-41413). */
async function download(remote: Remote, clock: Clock, stopped: AbortSignal): Promise<Buffer> {
  const url = new URL(remote.URI);
  const { get } = url.protocol === 'http:' ? await import('node:http') : await import('node:https');
  const tls = await tlsOptionsForUrl(url, await readCa(remote));
  const timeoutMs = remote.RequestTimeoutMs > 0 ? Math.min(remote.RequestTimeoutMs, MAX_TIMEOUT_MS) : DEFAULT_TIMEOUT_MS;
  const timeout = new AbortController();
  const timer = clock.setTimer(timeoutMs, () => timeout.abort());
  const options = { ...tls, agent: false, lookup: lookupHost, signal: AbortSignal.any([stopped, timeout.signal]) };
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      get(url, options, resolve).on('error', reject);
    });
    if (response.statusCode === 200) return await readLimited(response);
    response.destroy();
    throw new Error(`${url.host} answered with status ${response.statusCode}`);
  } catch (error) {
    throw timeout.signal.aborted ? new Error(`${url.host} did not answer within ${timeoutMs} ms`) : error;
  } finally {
    timer.cancel();
  }
}

/** Returns the CA that the entry trusts for the download, or undefined to use the machine's CAs. */
async function readCa({ JWKSCluster }: Remote): Promise<string | undefined> {
  if (JWKSCluster?.TLSCertificates === undefined) return undefined;
  const trusted = JWKSCluster.TLSCertificates.TrustedCA;
  if (trusted === undefined) throw new Error('CaCertificateProviderInstance is not supported: use TrustedCA');
  const { Filename, InlineBytes, InlineString, EnvironmentVariable } = trusted;
  const bytes = Filename === '' ? Buffer.from(InlineBytes, 'base64') : await readFile(Filename);
  const pem = bytes.toString() || InlineString || (process.env[EnvironmentVariable] ?? '');
  // An empty CA is an error, because it must not fall back to the machine's CAs.
  if (pem === '') throw new Error(`the trusted CA in ${Filename || `the environment variable ${EnvironmentVariable}`} is empty`);
  return pem;
}

async function readFile(path: string): Promise<Buffer> {
  if (!(await stat(path)).isFile()) throw new Error(`${path} is not a regular file`);
  return readLimited(createReadStream(path));
}

function readLimited(stream: AsyncIterable<Buffer>): Promise<Buffer> {
  return readAnswer(stream, MAX_BYTES, 'the content');
}
