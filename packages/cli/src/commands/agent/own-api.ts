import { joinHostPort } from '@lictor/base';
import type { RuntimeConfig } from '@lictor/config/internal';
import type { ClientConfig } from '@lictor/sdk';

/** Returns how to reach the agent's own API: by plain HTTP or a socket if there is one, and otherwise by HTTPS. @throws Error when the API is off */
export function ownApi({ httpListen, httpsListen, http }: Pick<RuntimeConfig, 'httpListen' | 'httpsListen' | 'http'>): ClientConfig {
  const [listener] = [...httpListen, ...httpsListen];
  if (listener === undefined) throw new Error('watch plans require an HTTP or HTTPS endpoint');
  const ssl = httpListen.length === 0;
  const address = 'socketPath' in listener ? `unix://${listener.socketPath}` : joinHostPort(reachableHost(listener.host), listener.port);
  // The certificate is not verified, because the listener is in this process. It may name no address of this machine, and the machine may not
  // trust its CA. If callers need a certificate, the agent uses its own.
  const { certFile, keyFile } = http;
  return { address, ssl, webProxy: false, tls: { verify: false, ...(ssl && http.verifyIncoming && { certFile, keyFile }) } };
}

/** Returns the address at which this machine reaches a listener: loopback for a listener on all addresses. */
export function reachableHost(host: string): string {
  if (host === '0.0.0.0') return '127.0.0.1';
  return host === '::' ? '::1' : host;
}
