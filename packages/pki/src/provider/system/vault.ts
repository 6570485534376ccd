import { createReadStream } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import type { Clock } from '@lictor/base';
import { readAnswer, requestOutside } from '@lictor/base/system';
import { loadTlsFiles } from '../../tls/load.ts';
import { unreadable } from '../../tls/read-file.ts';
import { Trust } from '../../tls/trust.ts';
import type { CaProvider } from '../provider.ts';
import type { VaultTls } from '../vault/config.ts';
import type { HttpAnswer, HttpRequest, HttpTransport, VaultDependencies } from '../vault/ports.ts';
import { VaultCaProvider } from '../vault/provider.ts';

export type VaultProviderOptions = Omit<VaultDependencies, 'connect' | 'readCredential'>;

const MAX_ANSWER_BYTES = 1024 * 1024;
const MAX_CREDENTIAL_BYTES = 64 * 1024;
const MIN_TLS_RELOAD_INTERVAL_MS = 10_000;

/** Creates the Vault provider with this machine's network and files. */
export function createVaultProvider(options: VaultProviderOptions): CaProvider {
  return new VaultCaProvider({ ...options, connect: (tls) => connect(tls, options.clock), readCredential });
}

/** The TLS files are read again after a connection has failed, because a client certificate may be replaced while one leader stays. */
function connect(tls: VaultTls, clock: Clock): HttpTransport {
  let trust = loadTrust(tls, clock);
  let loadedAtMs = clock.monotonic();
  let hasFailed = false;
  return async (request, signal) => {
    if (hasFailed && clock.monotonic() - loadedAtMs >= MIN_TLS_RELOAD_INTERVAL_MS) {
      loadedAtMs = clock.monotonic();
      trust = loadTrust(tls, clock);
      hasFailed = false;
    }
    try {
      const { protocol, hostname } = request.address;
      return await exchange(request, { signal, ...(protocol === 'https:' && (await trust.loadOptionsFor(tls.serverName || hostname))) });
    } catch (error) {
      hasFailed = true;
      throw error;
    }
  };
}

function loadTrust(tls: VaultTls, clock: Clock): Trust {
  const { caPems, ...pair } = loadTlsFiles(tls, clock.now()).material;
  return new Trust({ ...pair, caPems: caPems.length === 0 ? undefined : caPems, isVerified: tls.isVerified, allowsCommonName: false });
}

async function exchange(
  { address, method, target, headers, body }: HttpRequest,
  options: { readonly signal: AbortSignal },
): Promise<HttpAnswer> {
  const isSocket = address.protocol === 'unix:';
  const url = new URL(isSocket ? `http://localhost${target}` : `${address.origin}${address.pathname.replace(/\/+$/, '')}${target}`);
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    requestOutside(url, { ...options, method, headers, ...(isSocket && { socketPath: decodeURIComponent(address.pathname) }) })
      .on('response', resolve)
      .on('error', reject)
      .end(body);
  });
  return {
    status: response.statusCode ?? 0,
    location: response.headers.location,
    body: (await readAnswer(response, MAX_ANSWER_BYTES)).toString(),
  };
}

async function readCredential(file: string): Promise<string> {
  try {
    return (await readAnswer(createReadStream(file), MAX_CREDENTIAL_BYTES)).toString();
  } catch (error) {
    throw unreadable(file, error);
  }
}
