import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:net';

const HOST = '127.0.0.1';
/** Above the default ports of sidecars and exposed checks, which agents assign without asking whether they are free. */
const LOWEST = 22_000;
/** The first ephemeral port of Linux, used when it cannot be read. Other systems start higher. */
const FIRST_EPHEMERAL = 32_768;
const BLOCK_SIZE = 32;
/** A process gives up its oldest block beyond this number. By then those ports are in use or no longer needed. */
const CLAIMS_MAX = 64;
/** A prime that spreads the first blocks of processes that start at the same time. */
const STRIDE = 7919;

const claims: Socket[] = [];
/** Ports of the claimed blocks that no caller has got yet. */
const unusedPorts: number[] = [];
let triedBlocks = 0;

/**
 * Returns free loopback ports for programs whose ports must be known before they start. No other process gets them from this function, so they
 * also stay free while such a program restarts. They are below the ephemeral range, from which the kernel may assign thousands of ports between
 * the choice of a port and its use.
 *
 * @throws Error when there are not enough
 */
export async function freePorts(count: number): Promise<number[]> {
  const ports = new Set<number>();
  for (let left = blockCount() * BLOCK_SIZE; left > 0 && ports.size < count; left--) {
    const port = unusedPorts.shift();
    if (port === undefined) unusedPorts.push(...(await claimBlock()));
    else if (await isPortFree(port)) ports.add(port);
  }
  if (ports.size < count) throw new Error(`there are ${ports.size} of ${count} free ports`);
  return [...ports];
}

export async function freePort(): Promise<number> {
  const [port = 0] = await freePorts(1);
  return port;
}

/**
 * Returns 31 consecutive ports with the guarantees of `freePorts`, for an agent to assign to its sidecars.
 *
 * @throws Error when there is no such range
 */
export async function freePortRange(): Promise<{ readonly min: number; readonly max: number }> {
  for (let left = blockCount(); left > 0; left--) {
    const ports = await claimBlock();
    if ((await Promise.all(ports.map(isPortFree))).every(Boolean)) return { min: Math.min(...ports), max: Math.max(...ports) };
  }
  throw new Error('there is no range of free ports');
}

/** Claims a block by binding its first port, which the system releases however the process ends. Returns the block's other ports. */
async function claimBlock(): Promise<number[]> {
  const blocks = blockCount();
  for (let left = blocks; left > 0; left--) {
    const first = LOWEST + ((process.pid * STRIDE + triedBlocks++) % blocks) * BLOCK_SIZE;
    const claim = createSocket('udp4').unref();
    if (!(await listens(claim.bind(first, HOST)))) {
      claim.close();
      continue;
    }
    if (claims.push(claim) > CLAIMS_MAX) claims.shift()?.close();
    return Array.from({ length: BLOCK_SIZE - 1 }, (_, offset) => first + 1 + offset);
  }
  throw new Error('other processes have claimed all ports');
}

function blockCount(): number {
  return Math.floor((firstEphemeral() - LOWEST) / BLOCK_SIZE);
}

function firstEphemeral(): number {
  try {
    const first = Number.parseInt(readFileSync('/proc/sys/net/ipv4/ip_local_port_range', 'utf8'), 10);
    // A system with a very wide ephemeral range has too few ports below it.
    return first > LOWEST + 2 * CLAIMS_MAX * BLOCK_SIZE ? first : FIRST_EPHEMERAL;
  } catch {
    return FIRST_EPHEMERAL;
  }
}

/** Whether a program could listen on this TCP port of the loopback address now. */
export async function isPortFree(port: number): Promise<boolean> {
  const server = createServer().listen(port, HOST);
  if (!(await listens(server))) return false;
  await once(server.close(), 'close');
  return true;
}

function listens(socket: NodeJS.EventEmitter): Promise<boolean> {
  return once(socket, 'listening').then(
    () => true,
    () => false,
  );
}
