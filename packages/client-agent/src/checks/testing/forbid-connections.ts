import { Socket as UdpSocket } from 'node:dgram';
import { Socket } from 'node:net';
import { onTestFinished, vi } from 'vitest';

/** Makes every new TCP or UDP connection fail until the test ends, so that a test of a broken guard does not reach the guarded address. */
export function forbidConnections(): void {
  const refuse = (): never => {
    throw new Error('this test forbids connections');
  };
  const tcp = vi.spyOn(Socket.prototype, 'connect').mockImplementation(refuse);
  const udp = vi.spyOn(UdpSocket.prototype, 'connect').mockImplementation(refuse);
  onTestFinished(() => {
    tcp.mockRestore();
    udp.mockRestore();
  });
}
