import { once } from 'node:events';
import { connect, type ConnectionOptions, type TLSSocket } from 'node:tls';
import { send } from '@lictor/proxy/internal/testing';
import { ask } from '../../traffic/support/apps.ts';
import type { TestMesh } from '../../traffic/support/mesh.ts';

/** The name of the application that answers for a host, or else the status. */
export async function appAt(port: number, host: string, target = '/'): Promise<string | number> {
  const { app, status } = await ask(port, target, { headers: { host } });
  return app ?? status;
}

/** Like `appAt` over TLS, with a certificate that `ca` has signed for `servername`. */
export async function secureAppAt(port: number, servername: string, ca: string, host = servername): Promise<string | number | undefined> {
  const { status, body } = await send(await handshake(port, { servername, ca }), '/', { headers: { host: `${host}:${port}` } });
  return status === 200 ? (JSON.parse(body) as { app: string }).app : status;
}

/** The alternative names of the certificate that a listener shows, which is not verified. */
export async function namesShown(port: number, servername?: string, options: ConnectionOptions = {}): Promise<string | undefined> {
  const socket = await handshake(port, { servername, rejectUnauthorized: false, ...options });
  const names = socket.getPeerX509Certificate()?.subjectAltName;
  socket.destroy();
  return names;
}

/** The conditions of an entry, each as `Type=Status Reason`. */
export async function statusOf(mesh: TestMesh, kind: string, name: string): Promise<readonly string[]> {
  type Entry = { Status: { Conditions: Record<'Type' | 'Status' | 'Reason', string>[] | null } };
  const { Conditions } = (await mesh.agent.json<Entry>(`/v1/config/${kind}/${name}`)).Status;
  return (Conditions ?? []).map(({ Type, Status, Reason }) => `${Type}=${Status} ${Reason}`);
}

export async function handshake(port: number, options: ConnectionOptions): Promise<TLSSocket> {
  const socket = connect({ host: '127.0.0.1', port, ...options });
  await once(socket, 'secureConnect');
  return socket;
}
