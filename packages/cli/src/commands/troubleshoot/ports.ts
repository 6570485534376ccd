import { connect } from 'node:net';
import { parseHostPort, parseHostPortOr } from '@lictor/base';
import { CommandFailure, defineCommand } from '../../framework/command.ts';
import { stringFlag } from '../../framework/flags.ts';
import { print } from '../../framework/io.ts';

/** DNS, HTTP, HTTPS, gRPC without and with TLS, LAN and WAN gossip, and the servers' RPC. */
const DEFAULT_PORTS = '8600,8500,8501,8502,8503,8301,8302,8300';
const TIMEOUT_MS = 5000;
/** All ports are dialled at once, and each takes a file descriptor. */
const MAX_PORTS = 256;

export const command = defineCommand({
  usage: `
Usage: {program} troubleshoot ports [options]

  Opens a TCP connection to each port of an agent's machine, and says whether
  that works within 5s. Gossip and DNS also need UDP, which is not tried.

      $ {program} troubleshoot ports -host server-1
      $ {program} troubleshoot ports -host server-1 -ports 8300,8301
`,
  flags: {
    host: stringFlag('Connect to this machine. Default: the host in CONSUL_HTTP_ADDR.'),
    ports: stringFlag(`Try these ports, separated by commas, at most ${MAX_PORTS}. Default: ${DEFAULT_PORTS}.`),
  },
  takesNoArguments: true,
  run: async ({ flags, io }) => {
    const host = hostOf(flags.host || (io.env.CONSUL_HTTP_ADDR ?? ''));
    if (host === '') throw new CommandFailure('-host is required. or set environment variable CONSUL_HTTP_ADDR');
    const attempts = parsePorts(flags.ports || DEFAULT_PORTS).map((port) => ({ port, isOpen: canConnect(host, port) }));
    for (const { port, isOpen } of attempts)
      print(io, `TCP: Port ${port} on ${host} is ${(await isOpen) ? 'open' : 'closed, unreachable, or the connection timed out'}.`);
  },
});

/** The host of an address in any form of CONSUL_HTTP_ADDR. It is empty for a Unix socket. */
function hostOf(address: string): string {
  return parseHostPortOr(address.replace(/^\w+:\/\//, '').replace(/\/.*/, ''), 0).host;
}

function parsePorts(list: string): readonly number[] {
  const texts = list.split(',');
  if (texts.length > MAX_PORTS) throw new CommandFailure(`-ports takes at most ${MAX_PORTS} ports`);
  return texts.map((text) => {
    const port = parseHostPort(`:${text.trim()}`)?.port ?? 0;
    if (port === 0) throw new CommandFailure(`-ports: ${JSON.stringify(text)} is not a port from 1 to 65535`);
    return port;
  });
}

function canConnect(host: string, port: number): Promise<boolean> {
  const socket = connect({ host, port, timeout: TIMEOUT_MS });
  return new Promise<boolean>((resolve) => {
    socket.once('connect', () => resolve(true));
    socket.once('timeout', () => resolve(false));
    socket.on('error', () => resolve(false));
  }).finally(() => socket.destroy());
}
