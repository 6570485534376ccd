import { type Clock, type Random, randomInteger, randomItem } from '@lictor/base';
import { RaftError } from '../../core/errors.ts';
import type { RaftNode } from '../node.ts';
import type { Host } from './cluster.ts';
import type { MemoryNetwork } from './memory-network.ts';
import type { StormMachine } from './storm-machine.ts';

export interface StormMember extends Host {
  machine: StormMachine;
  node: RaftNode | undefined;
  /** Whether the server's disk has refused a write, so that the server may stop for good. */
  mayFail: boolean;
}

/** The parts of a storm that faults read and change. */
export interface FaultTarget {
  readonly clock: Clock;
  readonly random: Random;
  readonly network: MemoryNetwork;
  readonly members: readonly StormMember[];
  readonly leader: StormMember | undefined;
  refusedStarts: number;
  start(member: StormMember): Promise<void>;
  kill(member: StormMember): Promise<void>;
}

/** Injects one random fault or repairs one. */
export async function injectFault(storm: FaultTarget): Promise<void> {
  const member = randomItem(storm.random, storm.members);
  if (member === undefined) return;
  if (member.node === undefined || member.disk.failure !== undefined) {
    if (storm.random.float() < 0.6) await restart(storm, member);
    return;
  }
  await randomItem(storm.random, FAULTS)?.(storm, member);
}

type Fault = (storm: FaultTarget, member: StormMember) => Promise<void> | void;

const FAULTS: readonly Fault[] = [
  (storm, { id }) => storm.network.cut(id),
  (storm, { id }) => {
    for (const { id: other } of storm.members) if (other !== id && storm.random.float() < 0.6) storm.network.cutLink(other, id);
  },
  (storm) => storm.network.heal(),
  (storm) => storm.network.heal(),
  (storm, member) => storm.kill(member),
  killLeader,
  powerCut,
  breakDisk,
  slowDisk,
  slowDisk,
  slowMachine,
  slowMachine,
  (storm, { files }) => {
    files.failure = storm.random.float() < 0.5 ? new Error('ENOSPC: no space left on device') : undefined;
  },
  (storm, { clock }) => clock.stall(randomInteger(storm.random, 400)),
  transfer,
  changeMembers,
];

async function restart(storm: FaultTarget, member: StormMember): Promise<void> {
  if (member.node !== undefined) await storm.kill(member);
  if (storm.random.float() < 0.4) await startDamaged(storm, member);
  else await storm.start(member);
}

/**
 * Starts the server with a flipped bit. If that is refused as corrupt, the bit is restored, as from a backup, and the server starts again.
 */
async function startDamaged(storm: FaultTarget, member: StormMember): Promise<void> {
  const unflip = flipBit(storm, member);
  try {
    await storm.start(member);
  } catch (thrown) {
    if (!(thrown instanceof RaftError) || thrown.code !== 'corrupt') throw thrown;
    storm.refusedStarts++;
    unflip();
    await storm.start(member);
  }
}

function flipBit({ random }: FaultTarget, { disk, files }: StormMember): () => void {
  const names = [...files.files.keys()].filter((name) => (files.files.get(name)?.length ?? 0) > 0);
  const flip = (act: (bit: number) => void, bytes: number): (() => void) => {
    const bit = randomInteger(random, bytes * 8);
    act(bit);
    return () => act(bit);
  };
  const name = randomItem(random, names);
  if (name !== undefined && random.float() < 0.3) return flip((bit) => files.flip(name, bit), files.files.get(name)?.length ?? 0);
  const index = randomItem(random, disk.indexes) ?? 0;
  return flip((bit) => disk.flip(index, bit), disk.record(index)?.length ?? 0);
}

async function killLeader(storm: FaultTarget): Promise<void> {
  const { leader } = storm;
  if (leader !== undefined) await storm.kill(leader);
}

/** Kills all servers at once: writes that are not synced are lost. */
async function powerCut(storm: FaultTarget): Promise<void> {
  for (const member of storm.members) await storm.kill(member);
  for (const member of storm.members) if (storm.random.float() < 0.8) await storm.start(member);
}

/** Makes writes fail, either before or after the data has reached the disk. */
function breakDisk({ random }: FaultTarget, member: StormMember): void {
  member.mayFail = true;
  member.disk.failure = new Error(random.float() < 0.5 ? 'ENOSPC: no space left on device' : 'EIO: i/o error');
  member.disk.failsAfterWriting = random.float() < 0.5;
}

function slowDisk({ clock, random }: FaultTarget, { disk }: StormMember): void {
  const delayMs = randomItem(random, [5, 60, 300, 1500]);
  disk.latency = () => new Promise((resolve) => clock.setTimer(random.float() * delayMs, resolve));
}

function slowMachine({ clock, random }: FaultTarget, { machine }: StormMember): void {
  machine.latency = () =>
    random.float() < 0.5 ? undefined : new Promise((resolve) => clock.setTimer(random.float() * 200, () => resolve()));
}

function transfer(storm: FaultTarget, { id }: StormMember): void {
  storm.leader?.node?.transferLeadership(id).catch(ignoreRefusal);
}

function changeMembers(storm: FaultTarget, { id }: StormMember): void {
  const to = storm.random.float() < 0.4 ? 'learner' : 'voter';
  storm.leader?.node?.changeMembership([{ id, to }]).catch(ignoreRefusal);
}

export function ignoreRefusal(thrown: unknown): void {
  if (!(thrown instanceof RaftError)) throw thrown;
}
