import { isLive, type Node, viewOf } from './member-table.ts';
import type { AliveMessage, DeadMessage, MemberRecord, Message, SuspectMessage } from './message.ts';
import { hasSameContent, mayReplace } from './ownership.ts';
import { suspicionTimeoutMs } from './scale.ts';
import type { SwimState } from './state.ts';
import { Suspicion } from './suspicion.ts';

// These functions apply news about a member. The incarnation and type decide which of two messages counts (SWIM 4.2).

/**
 * Applies an entry of another member's table. A death in it only starts a suspicion, so that the member can refute.
 * @param rebroadcasts whether the news that a member is alive is passed on
 */
export function handleRecord(state: SwimState, record: MemberRecord, rebroadcasts: boolean): void {
  const { node, incarnation } = record;
  switch (record.state) {
    case 'alive': {
      const { state: _, ...content } = record;
      pingDeadMember(state, record);
      return handleAlive(state, { type: 'alive', ...content }, rebroadcasts);
    }
    case 'left':
      return handleDead(state, { type: 'dead', node, incarnation, from: node });
    case 'dead':
    case 'suspect':
      return handleSuspect(state, { type: 'suspect', node, incarnation, from: state.self.name });
  }
}

/**
 * A peer reports a member as alive that is dead here, after a partition or because the peer's knowledge is old. Only the member itself can
 * decide this. Tell it that it was declared dead, and ping it: if it lives, it refutes with a higher incarnation.
 */
function pingDeadMember(state: SwimState, { node, incarnation, address }: MemberRecord): void {
  const known = state.table.get(node);
  if (known === undefined || isLive(known) || known === state.self) return;
  if (incarnation > known.incarnation || address !== known.address) return;
  const from = known.state === 'left' ? node : state.self.name;
  const ping: Message = { type: 'ping', seq: state.nextSeq(), node, from: state.self.name };
  state.send(address, [{ type: 'dead', node, incarnation: known.incarnation, from }, ping]);
}

export function handleAlive(state: SwimState, alive: AliveMessage, rebroadcasts: boolean): void {
  if (alive.node === state.self.name) return handleAliveOfSelf(state, alive);
  const refusal = state.deps.accepts?.(alive);
  if (refusal !== undefined) return state.notice({ type: 'not-accepted', node: alive.node, reason: refusal });
  const owner = state.table.ownerOf(alive.id);
  if (owner !== undefined && owner.name !== alive.node && isLive(owner)) return conflict(state, owner, alive, 'id');
  const known = state.table.get(alive.node);
  if (known === undefined) return addMember(state, alive, rebroadcasts);
  if (known.address !== alive.address) {
    const replaces = mayReplace(known, alive, state.nowMs, state.options.deadReclaimMs);
    if (replaces === 'no') return conflict(state, known, alive, 'name');
    if (replaces === 'if-newer' && alive.incarnation <= known.incarnation) return;
  } else if (alive.incarnation <= known.incarnation) return;
  applyAlive(state, known, alive, rebroadcasts);
}

export function handleSuspect(state: SwimState, suspect: SuspectMessage): void {
  const node = state.table.get(suspect.node);
  if (node === undefined || suspect.incarnation < node.incarnation) return;
  if (node === state.self) return refute(state, suspect.incarnation, suspect.from);
  if (node.state === 'alive') return beginSuspicion(state, node, suspect);
  // Rebroadcast confirmations, so that all members count independent suspicions (Lifeguard IV-B).
  if (node.suspicion?.confirm(suspect.from) === true) state.broadcast(suspect);
}

export function handleDead(state: SwimState, dead: DeadMessage): void {
  const node = state.table.get(dead.node);
  if (node === undefined || dead.incarnation < node.incarnation || !isLive(node)) return;
  if (node === state.self) return refute(state, dead.incarnation, dead.from);
  markDead(state, node, dead);
}

/** Broadcasts that this member is alive, with an incarnation above `accused`. */
export function refute(state: SwimState, accused: number, by: string): void {
  if (state.hasLeft) return;
  state.changeHealth(1);
  state.notice({ type: 'refuted', node: state.self.name, by });
  broadcastSelf(state, accused);
}

export function broadcastSelf(state: SwimState, above: number): void {
  state.self.incarnation = Math.max(state.self.incarnation, above) + 1;
  state.broadcast(state.aliveOfSelf());
}

/** Broadcasts that this member leaves. */
export function broadcastLeave(state: SwimState): void {
  const { self } = state;
  state.hasLeft = true;
  markDead(state, self, { type: 'dead', node: self.name, incarnation: self.incarnation, from: self.name });
}

/** Declares suspects dead whose time has ended. */
export function expireSuspicions(state: SwimState): void {
  for (const node of state.table.suspects) {
    const { suspicion, incarnation, name } = node;
    if (suspicion === undefined || suspicion.deadlineMs > state.nowMs) continue;
    const { confirmations, expected } = suspicion;
    state.notice({ type: 'timed-out', node: name, confirmations, expected });
    markDead(state, node, { type: 'dead', node: name, incarnation, from: state.self.name });
  }
}

function addMember(state: SwimState, alive: AliveMessage, rebroadcasts: boolean): void {
  if (state.table.size >= state.options.maxMembers) return state.notice({ type: 'dropped', what: 'member' });
  const { address, tags, versions, incarnation } = alive;
  const node: Node = { name: alive.node, id: '', address, tags, versions, incarnation, state: 'dead', changedMs: 0, suspicion: undefined };
  state.table.add(node);
  applyAlive(state, node, alive, rebroadcasts);
}

function applyAlive(state: SwimState, node: Node, alive: AliveMessage, rebroadcasts: boolean): void {
  const wasLive = isLive(node);
  const isSame = hasSameContent(node, alive);
  state.table.setId(node, alive.id);
  node.address = alive.address;
  node.tags = alive.tags;
  node.versions = alive.versions;
  node.incarnation = alive.incarnation;
  if (node.state === 'alive') state.table.setSuspicion(node, undefined);
  else state.table.setState(node, 'alive', state.nowMs);
  if (rebroadcasts) state.broadcast(alive);
  if (!wasLive) state.emit('join', node);
  else if (!isSame) state.emit('update', node);
}

function handleAliveOfSelf(state: SwimState, alive: AliveMessage): void {
  const { self } = state;
  if (state.hasLeft || alive.incarnation < self.incarnation) return;
  if (alive.incarnation === self.incarnation && hasSameContent(self, alive)) return;
  // A message with another id comes from another node of the same name, so a refutation would only start a contest.
  if (alive.address !== self.address && alive.id !== self.id) return conflict(state, self, alive, 'name');
  refute(state, alive.incarnation, alive.node);
}

function conflict(state: SwimState, known: Node, claim: AliveMessage, what: 'name' | 'id'): void {
  if (state.conflicts.shouldReport(what, known.name, claim.address, state.nowMs))
    state.event({ type: 'conflict', known: viewOf(known), claim, what });
}

function beginSuspicion(state: SwimState, node: Node, suspect: SuspectMessage): void {
  const { suspicionMult, suspicionMaxMult, probeIntervalMs } = state.options;
  const members = state.table.live;
  // The number of members that probably probe it within the shortest timeout, reduced by two because their rounds are not aligned.
  const wanted = suspicionMult - 2;
  const expected = members - 2 < wanted ? 0 : wanted;
  const minMs = suspicionTimeoutMs(suspicionMult, members, probeIntervalMs);
  const suspicion = new Suspicion({ from: suspect.from, expected, minMs, maxMs: minMs * suspicionMaxMult, nowMs: state.nowMs });
  node.incarnation = suspect.incarnation;
  state.table.setState(node, 'suspect', state.nowMs, suspicion);
  state.broadcast(suspect);
  state.notice({ type: 'suspected', node: node.name, by: suspect.from });
}

function markDead(state: SwimState, node: Node, dead: DeadMessage): void {
  const isLeaving = dead.from === dead.node;
  node.incarnation = dead.incarnation;
  state.table.setState(node, isLeaving ? 'left' : 'dead', state.nowMs);
  state.broadcast(dead);
  if (node !== state.self) state.emit(isLeaving ? 'leave' : 'failed', node);
}

/**
 * The buddy system (Lifeguard IV-C): a message to a member that is suspected or believed dead starts with that news, so that it can refute
 * soon.
 */
export function buddyMessages(state: SwimState, node: Node): (SuspectMessage | DeadMessage)[] {
  const { name, incarnation } = node;
  if (!state.options.buddy || node.state === 'alive') return [];
  if (node.state === 'suspect') return [{ type: 'suspect', node: name, incarnation, from: state.self.name }];
  return [{ type: 'dead', node: name, incarnation, from: node.state === 'left' ? name : state.self.name }];
}
