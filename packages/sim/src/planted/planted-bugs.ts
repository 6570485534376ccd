import type { PlantedBug } from '@lictor/test-kit';

/**
 * Mistakes that the simulation of whole servers must find. Their files are relative to `packages`. packages/raft/src/testing/planted-bugs.ts lists those of Raft's core. They are
 * made while the file is loaded, so production code needs no switches for them. If the text to replace no longer exists, a test fails.
 */
export const PLANTED_BUGS: readonly PlantedBug[] = [
  {
    name: 'stays up without its log after a disk fault',
    file: 'server/src/consensus/log-recovery.ts',
    find: 'if (signal.aborted) return;',
    replace: 'if (fault !== undefined) return;',
  },
  {
    name: 'answers stale reads and resolves tokens from its old state after its log has failed',
    file: 'server/src/consensus/raft-consensus.ts',
    find: 'this.#isOutdated = !this.#wasAlone;',
    replace: '',
  },
  {
    name: 'leaves queries blocked when its log fails',
    file: 'server/src/rpc/dispatcher.ts',
    find: 'this.#stateReads.interrupt(error);',
    replace: '',
  },
  {
    name: 'goes back to its last snapshot when it opens its log again',
    file: 'server/src/consensus/raft-consensus.ts',
    find: 'node.start(this.#started?.status().applied)',
    replace: 'node.start()',
  },
  {
    name: 'remembers a token after its deletion',
    file: 'server/src/acl/resolver.ts',
    find: 'this.#recent.clear();',
    replace: '',
  },
  {
    name: 'gives two leaves one serial number',
    file: 'server/src/fsm/commands/connect-ca.ts',
    find: 'Name: SERIAL_COUNTER, Value: last + 1,',
    replace: 'Name: SERIAL_COUNTER, Value: last,',
  },
  {
    name: 'has a client agent that repeats a write whose outcome is unknown',
    file: 'client-agent/src/servers/server-router.ts',
    find: 'mayRepeat(failure, METHODS[method].isRepeatable)',
    replace: 'mayRepeat(failure, true)',
  },
  {
    name: 'answers default reads without checking its lease',
    file: 'server/src/consensus/raft-consensus.ts',
    find: 'return this.#leadership.isLeader && this.#node?.canAnswerReads() === true;',
    replace: 'return this.#leadership.isLeader;',
  },
  {
    name: 'leads before it has applied the entries that its predecessors committed',
    file: 'server/src/consensus/leadership.ts',
    find: 'await this.#confirm();',
    replace: '',
  },
  {
    name: 'answers consistent reads without a quorum',
    file: 'server/src/rpc/consistency.ts',
    find: 'await consensus.barrier();',
    replace: '',
  },
  {
    name: 'does not wait for the index that a reader knows',
    file: 'server/src/rpc/consistency.ts',
    find: 'await this.#applied.wait(appliedIndex, this.waitMs(query.maxWaitMs), signal);',
    replace: '',
  },
  {
    name: 'labels a stale answer as fresh',
    file: 'server/src/rpc/state-reads.ts',
    find: "consistency: query.consistency ?? 'default',",
    replace: "consistency: 'default',",
  },
  {
    name: 'answers as a follower before it has applied the index of its leader',
    file: 'server/src/rpc/read-index.ts',
    find: 'await this.#reach(await asked);',
    replace: 'await asked;',
  },
  {
    name: 'always reports a recent contact with its leader',
    file: 'server/src/rpc/state-reads.ts',
    find: '? consensus.lastContactMs : 0',
    replace: '? 0 : 0',
  },
  {
    name: 'repeats a write whose outcome is unknown',
    file: 'server/src/forward/forwarder.ts',
    find: 'mayRepeat(failure, METHODS[method].isRepeatable)',
    replace: 'mayRepeat(failure, true)',
  },
  {
    name: 'answers every read from its own state',
    file: 'server/src/forward/forwarder.ts',
    find: 'const rules = rulesOf(method);',
    replace:
      "const rules = rulesOf(method); if (options.query) options = { ...options, query: { ...options.query, consistency: 'stale' } };",
  },
  {
    name: 'reports a write as refused whose outcome is unknown',
    file: 'raft/src/driver/waiters.ts',
    find: "new RaftError('outcome-unknown', `${why}",
    replace: "new RaftError('not-leader', `${why}",
  },
  {
    name: 'leaves sessions out of snapshots',
    file: 'server/src/fsm/snapshot/encode.ts',
    find: '.filter((table) => table.index > 0)',
    replace: ".filter((table) => table.index > 0 && table.name !== 'sessions')",
  },
  {
    name: 'leaves removals out of snapshots',
    file: 'server/src/fsm/snapshot/encode.ts',
    find: 'for (const [key, index] of table.tombstones.entries()) {',
    replace: 'for (const [key, index] of [...table.tombstones.entries()].slice(0, 0)) {',
  },
  {
    name: 'loses the offset of a restored state in a snapshot',
    file: 'server/src/consensus/state-machine.ts',
    find: 'this.#offset = offset;',
    replace: 'this.#offset = 0;',
  },
  {
    name: 'writes snapshots without syncing them',
    file: 'raft/src/storage/snapshot-store.ts',
    find: 'encoder.footer());\n      await file.sync();',
    replace: 'encoder.footer());',
  },
  {
    name: 'keeps old entries after a truncated log',
    file: 'raft/src/storage/log-store.ts',
    find: 'indexes(lastIndex + 1, before.lastIndex)',
    replace: '[]',
  },
  {
    name: 'writes the hard state of the previous batch',
    file: 'raft/src/storage/log-store.ts',
    find: 'hardState: hardState ?? before.hardState, lastIndex',
    replace: 'hardState: before.hardState.term === 0 ? (hardState ?? before.hardState) : before.hardState, lastIndex',
  },
  {
    name: 'acknowledges entries before they are durable',
    file: 'raft/src/core/replication.ts',
    find: 'state.sendWhenDurable(reply);',
    replace: 'state.sendNow(reply);',
  },
  {
    name: 'applies entries before they are committed',
    file: 'raft/src/core/state.ts',
    find: 'const through = Math.min(this.log.committed, this.log.stable);',
    replace: 'const through = this.log.stable;',
  },
  {
    name: 'forgets blocked queries when its state is replaced',
    file: 'server/src/state/store.ts',
    find: 'this.notifier.abandonAll();',
    replace: '',
  },
  {
    name: 'keeps answers after their keys have changed',
    file: 'server/src/rpc/read-validity.ts',
    find: '!store.changeClock.isCurrent(this.#stamp)',
    replace: 'store === undefined',
  },
  {
    name: 'keeps answers after it has lost its lease',
    file: 'server/src/rpc/read-validity.ts',
    find: '!gate.isOpen(this.#query)',
    replace: "gate === undefined || this.#query.consistency === 'consistent'",
  },
  {
    name: 'keeps answers when its state is replaced',
    file: 'server/src/state/store.ts',
    find: 'this.changeClock.noteReplacement();',
    replace: '',
  },
  {
    name: 'never wakes blocked queries',
    file: 'server/src/state/store.ts',
    find: 'this.notifier.flush();',
    replace: '',
  },
  {
    name: 'does not count removals below a prefix as changes',
    file: 'server/src/state/reader.ts',
    find: 'if (removedAt > highest && isVisible?.(key) !== false) highest = removedAt;',
    replace: '',
  },
  {
    name: 'gives a new lock holder the fencing token of the previous one',
    file: 'server/src/fsm/commands/kv.ts',
    find: 'const acquires = existing?.Session === write.Session ? 0 : 1;',
    replace: 'const acquires = existing === undefined ? 1 : 0;',
  },
  {
    name: 'lets a second session take a lock',
    file: 'server/src/fsm/commands/kv.ts',
    find: "if (existing !== undefined && existing.Session !== '' && existing.Session !== write.Session) return undefined;",
    replace: '',
  },
  {
    name: 'ends sessions without releasing their locks',
    file: 'server/src/fsm/sessions.ts',
    find: "else txn.put(kvTable, { ...entry, Session: '' });",
    replace: '',
  },
  {
    name: 'does not continue the timers of sessions as a new leader',
    file: 'server/src/leader/session-ttl.ts',
    find: 'for (const session of this.#deps.store.reader().scan(sessionsTable)) this.touch(session.ID, session.TTL);',
    replace: '',
  },
  {
    name: 'renews a session that is about to be removed',
    file: 'server/src/rpc/endpoints/session.ts',
    find: 'if (timers.isExpiring(id)) return { index: reader.appliedIndex, value: null };',
    replace: '',
  },
  {
    name: 'ignores records of its own earlier runs',
    file: 'server/src/cluster/member-table.ts',
    find: 'if (record.id === this.#self.id) this.#raiseIncarnation(record);',
    replace: 'if (record.id === this.#self.id) continue;',
  },
  {
    name: 'writes a compare-and-set without comparing',
    file: 'server/src/fsm/commands/kv.ts',
    find: 'return (existing?.ModifyIndex ?? 0) === write.ModifyIndex ? kvSet(txn, write) : undefined;',
    replace: 'return existing !== undefined || write.ModifyIndex === 0 ? kvSet(txn, write) : undefined;',
  },
];
