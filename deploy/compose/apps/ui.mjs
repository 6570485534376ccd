// Forwards the published port to the Unix socket of the first server that runs, so that plain HTTP is not served on the cluster's network.
import { connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';

const SOCKETS = [1, 2, 3].map((n) => `/sockets/server-${n}`);

const relay = createServer({ allowHalfOpen: true }, (browser) => {
  browser.on('error', () => browser.destroy());
  forward(browser, SOCKETS);
});
relay.listen(8500, () => {
  process.stdout.write(`The web UI is at http://localhost:${process.env.LICTOR_HTTP_PORT}/ui/
Print the token for signing in with: docker compose exec server-1 cat /lictor/secrets/management.token\n`);
});
for (const signal of ['SIGTERM', 'SIGINT']) process.on(signal, () => process.exit(0));

function forward(browser, [path, ...others]) {
  const tryNext = () => (others.length > 0 ? forward(browser, others) : browser.destroy());
  const server = connect(path, () => {
    server.off('error', tryNext);
    if (browser.destroyed) server.destroy();
    else pipeline(browser, server, browser, () => server.destroy());
  }).once('error', tryNext);
}
