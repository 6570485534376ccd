// One listener that relays bytes with mutual TLS, and does nothing else. Two of them show what Node itself costs a pair of sidecars.
import * as net from 'node:net';
import * as tls from 'node:tls';

const { direction, port, targetPort, leaf, rootPem } = JSON.parse(process.argv[2]);
const credentials = { cert: leaf.CertPEM, key: leaf.PrivateKeyPEM, ca: rootPem, ciphers: 'TLS_AES_128_GCM_SHA256' };
const secureContext = tls.createSecureContext(credentials);
const target = { host: '127.0.0.1', port: targetPort };

function relay(accepted, dialled) {
  accepted.setNoDelay().on('error', () => dialled.destroy());
  dialled.setNoDelay().on('error', () => accepted.destroy());
  accepted.pipe(dialled).pipe(accepted);
}

const server =
  direction === 'inbound'
    ? tls.createServer({ ...credentials, requestCert: true }, (socket) => relay(socket, net.connect(target)))
    : net.createServer((socket) => relay(socket, tls.connect({ ...target, secureContext, checkServerIdentity: () => undefined })));
server.listen(port, '127.0.0.1');
