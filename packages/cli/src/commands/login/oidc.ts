import { once } from 'node:events';
import { createServer, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { finished } from 'node:stream/promises';
import { joinHostPort, parseHostPort, randomUuid } from '@lictor/base';
import { systemClock, systemRandom } from '@lictor/base/system';
import type { OidcAuthUrlRequest } from '@lictor/protocol/internal';
import type { LictorClient } from '@lictor/sdk';
import { openBrowser } from '../../framework/browser.ts';
import { type Io, print } from '../../framework/io.ts';

const CALLBACK_PATH = '/oidc/callback';
/** The time that the user has to complete the login. The servers forget a pending login after the same time. */
const LOGIN_TIMEOUT_MS = 10 * 60_000;

type Login = ReturnType<LictorClient['acl']['oidcCallback']>;

interface Callback {
  readonly query: URLSearchParams;
  readonly response: ServerResponse;
}

/** Sends the user to the provider, and receives the answer on a listener of this machine (RFC 8252, section 7.3). */
export async function loginInBrowser(
  { acl }: LictorClient,
  { AuthMethod, Meta }: Pick<OidcAuthUrlRequest, 'AuthMethod' | 'Meta'>,
  { listenAddress, opensBrowser }: { readonly listenAddress: string; readonly opensBrowser: boolean },
  io: Io,
): Login {
  const server = createServer();
  try {
    const RedirectURI = await listen(server, listenAddress);
    const ClientNonce = randomUuid(systemRandom);
    const url = URL.parse(await acl.oidcAuthUrl({ AuthMethod, Meta, RedirectURI, ClientNonce }));
    const State = url?.searchParams.get('state');
    // Only HTTP and HTTPS are accepted, because the program that opens URLs also opens files and applications.
    if (url === null || !/^https?:$/.test(url.protocol) || !State) throw new Error("the agent's answer is not the URL of a provider");
    print(io, `Complete the login in your browser:\n\n    ${url.href}\n`);
    if (opensBrowser) openBrowser(url, io);
    return await complete(await awaitCallback(server, State), (Code) => acl.oidcCallback({ AuthMethod, State, Code, ClientNonce }));
  } finally {
    server.close().closeAllConnections();
  }
}

/** @returns the URI that the provider has to redirect to */
async function listen(server: Server, address: string): Promise<string> {
  const parsed = parseHostPort(address);
  if (!parsed?.host) throw new Error(`-oidc-callback-listen-addr must be host:port, not ${JSON.stringify(address)}`);
  await once(server.listen(parsed.port, parsed.host), 'listening');
  return `http://${joinHostPort(parsed.host, (server.address() as AddressInfo).port)}${CALLBACK_PATH}`;
}

/** Any web page can call the listener, so requests without the state of this login are ignored. */
function awaitCallback(server: Server, state: string): Promise<Callback> {
  return new Promise((resolve, reject) => {
    const timer = systemClock.setTimer(LOGIN_TIMEOUT_MS, () => reject(new Error('the login was not completed within 10 minutes')));
    server.on('request', (request, response) => {
      const url = URL.parse(request.url ?? '', 'http://localhost');
      if (url?.pathname !== CALLBACK_PATH || url.searchParams.get('state') !== state) {
        response.writeHead(404).end();
        return;
      }
      timer.cancel();
      resolve({ query: url.searchParams, response });
    });
  });
}

async function complete({ query, response }: Callback, redeem: (code: string) => Login): Login {
  response.setHeader('content-type', 'text/plain; charset=utf-8').setHeader('cache-control', 'no-store');
  try {
    if (query.has('error'))
      throw new Error(`the provider refused: ${JSON.stringify(query.get('error_description') ?? query.get('error'))}`);
    const token = await redeem(query.get('code') ?? '');
    response.end('You are logged in. You can close this window.\n');
    return token;
  } catch (error) {
    response.writeHead(403).end('The login failed. Your terminal shows the reason.\n');
    throw error;
  } finally {
    // The outcome of the login does not depend on whether the browser still receives the page.
    await finished(response).catch(() => undefined);
  }
}
