import type { PlantedBug } from '@lictor/test-kit';

/**
 * Mistakes that random faults must reveal. They are made in a copy of the sources, so production code needs no switches for them. If the
 * text to replace no longer exists, the test of that bug fails.
 */
export const PLANTED_BUGS: readonly PlantedBug[] = [
  {
    name: 'refutes with an incarnation that is no higher',
    file: 'rumours.ts',
    find: 'state.self.incarnation = Math.max(state.self.incarnation, above) + 1;',
    replace: 'state.self.incarnation = Math.max(state.self.incarnation, above);',
  },
  {
    name: 'lets alive of the same incarnation override suspicion and death',
    file: 'rumours.ts',
    find: '} else if (alive.incarnation <= known.incarnation) return;',
    replace: '} else if (alive.incarnation < known.incarnation) return;',
  },
  {
    name: 'never ends a suspicion',
    file: 'rumours.ts',
    find: 'if (suspicion === undefined || suspicion.deadlineMs > state.nowMs) continue;',
    replace: 'if (suspicion === undefined || suspicion.deadlineMs > 0) continue;',
  },
  {
    name: 'declares a member dead that has refuted',
    file: 'rumours.ts',
    find: "if (node.state === 'alive') state.table.setSuspicion(node, undefined);\n  else state.table.setState(node, 'alive', state.nowMs);",
    replace: "const { suspicion } = node;\n  state.table.setState(node, 'alive', state.nowMs, suspicion);",
  },
  {
    name: 'accepts the death of an older incarnation',
    file: 'rumours.ts',
    find: 'if (node === undefined || dead.incarnation < node.incarnation || !isLive(node)) return;',
    replace: 'if (node === undefined || !isLive(node)) return;',
  },
  {
    name: 'declares suspects of another table dead at once',
    file: 'rumours.ts',
    find: "return handleSuspect(state, { type: 'suspect', node, incarnation, from: state.self.name });",
    replace: "return handleDead(state, { type: 'dead', node, incarnation, from: state.self.name });",
  },
  {
    name: 'does not rebroadcast that a member is alive',
    file: 'rumours.ts',
    find: '  if (rebroadcasts) state.broadcast(alive);\n',
    replace: '',
  },
  {
    name: 'does not ping dead members that another table reports as alive',
    file: 'rumours.ts',
    find: 'if (known === undefined || isLive(known) || known === state.self) return;',
    replace: 'if (known !== undefined) return;',
  },
  {
    name: 'creates incarnations of other members',
    file: 'rumours.ts',
    find: 'node.incarnation = suspect.incarnation;',
    replace: 'node.incarnation = suspect.incarnation + 1;',
  },
  {
    name: 'probes only one round',
    file: 'member-table.ts',
    find: 'shuffle(this.#ring, this.#random);\n        this.#next = 0;',
    replace: 'return undefined;',
  },
  {
    name: 'never lowers its health score',
    file: 'prober.ts',
    find: 'this.#state.changeHealth(-1);',
    replace: '',
  },
  {
    name: 'answers pings for other members',
    file: 'relays.ts',
    find: 'if (ping.node !== state.self.name) return;',
    replace: '',
  },
  {
    name: 'does not merge the table of a push/pull',
    file: 'push-pull.ts',
    find: 'for (const record of theirs.members) handleRecord(this.#state, record, rebroadcasts);',
    replace: '',
  },
  {
    name: 'never stops transmitting a broadcast',
    file: 'broadcast-queue.ts',
    find: 'if (++item.transmits < limit) this.#add(item);',
    replace: 'if (item.transmits < limit) this.#add(item);',
  },
  {
    name: 'ignores the size of a ping in the datagram',
    file: 'state.ts',
    find: 'for (const message of messages) leftBytes -= this.deps.sizeOf(message);\n    this.effects',
    replace: 'this.effects',
  },
  {
    name: 'never lets a member change its address',
    file: 'ownership.ts',
    find: "return 'if-newer';",
    replace: "return 'no';",
  },
  {
    name: 'never refutes',
    file: 'rumours.ts',
    find: '  broadcastSelf(state, accused);\n',
    replace: '',
  },
  {
    name: 'lets a member return with an older incarnation',
    file: 'ownership.ts',
    find: "return 'if-newer';",
    replace: "return 'yes';",
  },
  {
    name: 'relays pings to another address than the requested one',
    file: 'relays.ts',
    find: ' || target.address !== address',
    replace: '',
  },
];

/** Mistakes in Serf's layer. */
export const PLANTED_SERF_BUGS: readonly PlantedBug[] = [
  {
    name: 'does not contradict a leave intent about itself',
    file: 'serf.ts',
    find: "if (type === 'leave-intent' ? time >= ownTime : time > ownTime) this.#broadcastJoin();",
    replace: '',
  },
  {
    name: 'contradicts only intents that are newer than its own',
    file: 'serf.ts',
    find: "type === 'leave-intent' ? time >= ownTime : time > ownTime",
    replace: 'time > ownTime + 1',
  },
  {
    name: 'does not list leaving members in a push/pull',
    file: 'serf.ts',
    find: ", ...this.#members.withStatus('leaving')]",
    replace: ']',
  },
  {
    name: 'never contacts failed members again',
    file: 'serf.ts',
    find: 'if (address !== undefined) this.#swim.join(address, this.#nowMs);',
    replace: '',
  },
  {
    name: 'accepts older intents',
    file: 'member-list.ts',
    find: 'const isNew = intent.time > entry.statusTime;',
    replace: 'const isNew = intent.time >= 0 && entry.statusTime >= 0;',
  },
  {
    name: 'keeps the status leaving after it joins again',
    file: 'member-list.ts',
    find: "if (entry.member.status === 'leaving') setStatus(entry, 'alive');",
    replace: '',
  },
  {
    name: 'delivers an event each time it arrives',
    file: 'event-ring.ts',
    find: 'slot.items.some((seen) => this.#isSame(seen, item))',
    replace: 'this.#slots.length === 0',
  },
  {
    name: 'removes a living member',
    file: 'member-list.ts',
    find: "if (prune && entry.member.status === 'left') this",
    replace: 'if (prune) this',
  },
];
