// Forwards the published port to the Unix socket of a server, so that plain HTTP is not served on the cluster's network.
import { once } from 'node:events';
import { createServer, get, request } from 'node:http';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';

const SOCKETS = [1, 2, 3].map((n) => `/sockets/server-${n}`);
const PROBE_TIMEOUT_MS = 3_000;
/** Agents do not apply `allowed_hosts` to Unix sockets, so this program stops pages whose own name points to this machine. */
const ALLOWED_HOST = /^(?:localhost|host\.docker\.internal|[\d.]+|\[[\da-f:]+\])(?::\d+)?$/i;

const relay = createServer((incoming, response) => {
  if (ALLOWED_HOST.test(incoming.headers.host)) forward(incoming, response).catch(() => response.destroy());
  else response.writeHead(403).end('Open this address as localhost.\n');
});
relay.listen(8500, () => {
  process.stdout.write(`The web UI is at http://localhost:${process.env.LICTOR_HTTP_PORT}/ui/
Print the token for signing in with: docker compose exec server-1 cat /lictor/secrets/management.token\n`);
});
for (const signal of ['SIGTERM', 'SIGINT']) process.on(signal, () => process.exit(0));

/** Requests stay with one server while it knows a leader, because services that are registered through the API belong to one agent. */
let current = SOCKETS[0];

async function forward(incoming, response) {
  const closed = new AbortController();
  response.on('close', () => closed.abort());
  current = await probe(current)
    .catch(() => Promise.any(SOCKETS.map(probe)))
    .catch(() => current);
  const { method, url: path, headers } = incoming;
  const outgoing = request({ socketPath: current, method, path, headers, signal: closed.signal, agent: false });
  // A failure after the answer has begun is reported by the answer.
  incoming.pipe(outgoing.on('error', () => undefined));
  const [answer] = await once(outgoing, 'response');
  response.writeHead(answer.statusCode, answer.rawHeaders).flushHeaders();
  await pipeline(answer, response);
}

async function probe(socketPath) {
  const [answer] = await once(get({ socketPath, path: '/v1/status/leader', signal: AbortSignal.timeout(PROBE_TIMEOUT_MS) }), 'response');
  if (!(await text(answer)).includes(':8300')) throw new Error(`${socketPath} knows no leader`);
  return socketPath;
}
