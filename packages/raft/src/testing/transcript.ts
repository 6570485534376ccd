import { runTranscript as run, type TranscriptCommands } from '@lictor/test-kit';
import type { Entry, Membership, NodeId } from '../core/entry.ts';
import { RaftError } from '../core/errors.ts';
import { EMPTY_MEMBERSHIP, type MembershipChange } from '../core/membership.ts';
import type { Message } from '../core/message.ts';
import type { RaftOptions } from '../core/options.ts';
import { TranscriptCluster } from './transcript-cluster.ts';

type Arguments = readonly string[];

/** Runs a transcript and returns it with the actual output. `testdata/README.md` lists the commands. */
export function runTranscript(text: string): string {
  const cluster = new TranscriptCluster();
  let nextRead = 1;
  const commands: TranscriptCommands['commands'] = {
    cluster: (words) => create(cluster, words),
    server: ([id = '', ...words]) => createOne(cluster, id, words),
    wait: ([ms = '', ...ids]) => cluster.wait(Number(ms), ids.length > 0 ? ids : cluster.ids),
    run: ([ms = '', ...ids]) => cluster.run(Number(ms), ids.length > 0 ? ids : cluster.ids),
    isolate: (ids) => {
      for (const id of ids) cluster.isolated.add(id);
    },
    heal: () => cluster.isolated.clear(),
    deliver: (words) => cluster.deliver(matcherOf(words)),
    drop: (words) => cluster.drop(matcherOf(words)),
    sync: ([id = '', count]) => cluster.sync(id, count === undefined ? undefined : Number(count)),
    settle: (ids) => cluster.settle(ids.length > 0 ? ids : cluster.ids),
    crash: ([id = '']) => cluster.crash(id),
    start: ([id = '']) => cluster.start(id),
    compact: ([id = '', from]) => cluster.compact(id, Number(from)),
    status: () => cluster.status(),
    progress: ([id = '']) => cluster.progress(id),
    campaign: ([id = '']) => cluster.act(id, (raft, nowMs) => raft.campaign(nowMs)),
    propose: ([id = '', ...commands]) =>
      cluster.act(
        id,
        (raft, nowMs) =>
          void raft.propose(
            commands.map((command) => new TextEncoder().encode(command)),
            nowMs,
          ),
      ),
    change: ([id = '', ...changes]) => cluster.act(id, (raft, nowMs) => void raft.changeMembership(changes.map(changeOf), nowMs)),
    transfer: ([id = '', to = '']) => cluster.act(id, (raft, nowMs) => raft.transferLeadership(to, nowMs)),
    read: ([id = '']) => cluster.act(id, (raft, nowMs) => raft.read(nextRead++, nowMs)),
    lease: ([id = '']) => cluster.act(id, (raft, nowMs) => cluster.note(`${id} has ${raft.hasLease(nowMs) ? 'a' : 'no'} lease`)),
    'snapshot-sent': ([id = '', to = '', outcome]) =>
      cluster.act(id, (raft, nowMs) => raft.snapshotSent(to, outcome === 'delivered', nowMs)),
  };
  const describeError = (thrown: unknown): string | undefined => (thrown instanceof RaftError ? `refused: ${thrown.code}` : undefined);
  return run(text, { commands, takeLines: () => cluster.takeLines(), describeError });
}

/** `n1 n2 n3 learners=n4 inflight=2` creates these servers with the same empty log. */
function create(cluster: TranscriptCluster, words: Arguments): void {
  const voters = words.filter((word) => !word.includes('='));
  const learners = valuesOf(words, 'learners');
  for (const id of [...voters, ...learners]) add(cluster, id, { ...EMPTY_MEMBERSHIP, voters, learners }, words);
}

/** `n4 of=n1,n2,n3 log=1.1,2.1 term=2 commit=1` creates one server with this log. */
function createOne(cluster: TranscriptCluster, id: NodeId, words: Arguments): void {
  add(cluster, id, { ...EMPTY_MEMBERSHIP, voters: valuesOf(words, 'of') }, words);
}

function add(cluster: TranscriptCluster, id: NodeId, membership: Membership, words: Arguments): void {
  const entries = valuesOf(words, 'log').map(entryOf);
  const term = Number(valuesOf(words, 'term')[0] ?? entries.at(-1)?.term ?? 0);
  const commit = Number(valuesOf(words, 'commit')[0] ?? 0);
  const snapshot = { index: 0, term: 0, membership };
  cluster.add(id, { hardState: { term, vote: undefined, commit }, snapshot, entries }, optionsOf(words));
}

/** Matches messages by `n1>n2`, `>n2`, `n1>` or a message type; by all words if there are several. */
function matcherOf(words: Arguments): (message: Message) => boolean {
  return (message) =>
    words.every((word) => {
      const [from, to] = word.split('>');
      if (to === undefined) return message.type === word;
      return (from === '' || from === message.from) && (to === '' || to === message.to);
    });
}

const CHANGES: Readonly<Record<string, MembershipChange['to']>> = { '+': 'voter', '~': 'learner', '-': 'none' };

/** `+n4` makes n4 a voter, `~n4` a learner, and `-n4` removes it. */
function changeOf(word: string): MembershipChange {
  const to = CHANGES[word[0] ?? ''];
  if (to === undefined) throw new Error(`unknown change: ${word}`);
  return { id: word.slice(1), to };
}

function entryOf(word: string): Entry {
  const [index, term] = word.split('.').map(Number);
  return { index: index ?? 0, term: term ?? 0, kind: 'command', data: new TextEncoder().encode(word) };
}

function optionsOf(words: Arguments): Partial<RaftOptions> {
  const inflight = valuesOf(words, 'inflight')[0];
  const bytes = valuesOf(words, 'append-bytes')[0];
  return {
    ...(inflight === undefined ? {} : { maxInflight: Number(inflight) }),
    ...(bytes === undefined ? {} : { maxAppendBytes: Number(bytes) }),
  };
}

function valuesOf(words: Arguments, name: string): readonly string[] {
  return (
    words
      .find((word) => word.startsWith(`${name}=`))
      ?.slice(name.length + 1)
      .split(',') ?? []
  );
}
