// pod-app.mjs NAME PORT [CERTIFICATE KEY]: answers each request with its name and what it has received.
import { readFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { text } from 'node:stream/consumers';

const [app, port, certFile, keyFile] = process.argv.slice(2);
const server = certFile ? https.createServer({ cert: readFileSync(certFile), key: readFileSync(keyFile) }) : http.createServer();
server.keepAliveTimeout = 0;
server.on('request', (request, response) => {
  const from = request.socket.remoteAddress.replace('::ffff:', '');
  text(request).then(
    (body) => response.end(JSON.stringify({ app, from, target: request.url, received: request.headers, body })),
    () => response.destroy(),
  );
});
server.listen(Number(port), () => process.stdout.write('listening\n'));
