import { messageOf } from '@lictor/base';
import type { CheckServiceNode, ConfigEntry, ConfigEntryKind, DiscoveryChain } from '@lictor/protocol/internal';
import { useState } from 'preact/hooks';
import { useDraftGuard } from '../../api/draft.ts';
import { type LiveAnswer, orElse, useLive, useServiceNames } from '../../api/live.ts';
import { link, setParameters } from '../../api/location.ts';
import { type Proposal, propose, WriteButton } from '../../components/confirm.tsx';
import { Conflict, Diff } from '../../components/diff.tsx';
import { Form, Select, TextField } from '../../components/fields.tsx';
import { Loaded, Loading } from '../../components/loaded.tsx';
import { Page } from '../../components/page.tsx';
import { Notice, WarningList } from '../../components/values.tsx';
import { formatJson } from '../../text/format.ts';
import { path } from '../../text/path.ts';
import { checkEntries, putEntry, writableFields } from '../config/entry.ts';
import { EntryWarnings } from '../config/entry-warnings.tsx';
import { Basis, PeriodSelect } from './figures.tsx';
import { groupingsOf } from './groupings.ts';
import {
  changesOf,
  type Entries,
  type EntryChange,
  type Finding,
  findingsOf,
  presentWeights,
  rebalance,
  shiftTargets,
  SPLITTABLE,
  type Weights,
} from './shift-draft.ts';
import { TargetCard } from './target-card.tsx';
import { useMeasures } from './use-measures.ts';

const PROTOCOLS = { '': 'Choose…', http: 'HTTP/1.1', http2: 'HTTP/2', grpc: 'gRPC' };

/** The user's changes, and the entries that were stored when they began. */
interface Draft {
  readonly base: Entries;
  readonly weights: Weights;
  readonly protocol: keyof typeof PROTOCOLS;
  readonly added: readonly string[];
}

interface Props {
  readonly service: string;
  readonly stored: Entries;
  readonly chain: DiscoveryChain;
  readonly instances: readonly CheckServiceNode[];
}

export function ShiftPage({ service }: { service: string }) {
  const chain = useLive<{ Chain: DiscoveryChain }>(path`/v1/discovery-chain/${service}`);
  const instances = useLive<CheckServiceNode[]>(path`/v1/health/connect/${service}`);
  const defaults = useEntry('service-defaults', service);
  const resolver = useEntry('service-resolver', service);
  const splitter = useEntry('service-splitter', service);
  const stored = defaults.value &&
    resolver.value &&
    splitter.value && { defaults: defaults.value, resolver: resolver.value, splitter: splitter.value };
  const all: LiveAnswer<Props> = {
    ...([chain, instances, defaults, resolver, splitter].find(({ status }) => status !== 200) ?? instances),
    value: stored && chain.value && instances.value && { service, stored, chain: chain.value.Chain, instances: instances.value },
  };
  return (
    <Page
      title={`Shift the traffic of ${service}`}
      parents={[
        ['Services', link('services')],
        [service, link('services', service)],
        ['Routing', link('services', service, 'routing')],
      ]}
      actions={<PeriodSelect />}
    >
      <Loaded answer={all} what="routes and instances">
        {(props) => <ShiftForm {...props} />}
      </Loaded>
    </Page>
  );
}

function useEntry(Kind: ConfigEntryKind, Name: string): LiveAnswer<ConfigEntry> {
  return orElse(useLive<ConfigEntry>(path`/v1/config/${Kind}/${Name}`), { Kind, Name, CreateIndex: 0, ModifyIndex: 0 });
}

function ShiftForm({ service, stored, chain, instances }: Props) {
  const [draft, setDraft] = useState<Draft>();
  const [groupingId, setGroupingId] = useState('');
  const [attempt, setAttempt] = useState<{ readonly error?: string }>();
  useDraftGuard(draft !== undefined);
  const { base = stored, protocol = '', added = [] } = draft ?? {};
  const groupings = groupingsOf(instances.map(({ Service }) => Service));
  const grouping = groupings.find(({ id }) => id === groupingId) ?? groupings[0];
  const targets = shiftTargets(base, chain, grouping?.subsets ?? [], added);
  const live = useMeasures(targets);
  const present = presentWeights(base, live.measures);
  // A target that appears during an edit begins with no weight.
  const weights = draft ? new Map(targets.map(({ key }) => [key, draft.weights.get(key) ?? '0'])) : present;
  const edit = (changes: Partial<Draft> | undefined): void => {
    setDraft(changes && { base, weights, protocol, added, ...changes });
    setAttempt(undefined);
  };

  const needsProtocol = !SPLITTABLE.includes(chain.Protocol);
  const findings = findingsOf(base, live.measures, weights, {
    protocol: needsProtocol ? protocol : chain.Protocol,
    isFiltered: live.isFiltered,
  });
  const review = async (): Promise<void> => {
    setAttempt({});
    if (!live.knowsInstances) throw new Error('The instances are still being read. Try again in a moment.');
    if (findings.some(({ isRefusal }) => isRefusal)) return;
    const changes = changesOf(base, targets, weights, needsProtocol ? protocol : '');
    if (changes.length === 0) throw new Error('These weights are stored already.');
    await checkEntries(changes.map(({ after }) => writableFields(after)));
    const onDone = (): void => {
      edit(undefined);
      // The shortest period shows the effect soonest.
      setParameters({ period: '1m' });
    };
    propose({ ...proposalOf(service, changes, findings), onDone });
  };

  if (draft === undefined && base.splitter.Splits === undefined && !live.knowsInstances) return <Loading what="targets" />;
  const [baseText, storedText] = [base, stored].map(({ defaults, resolver, splitter }) =>
    [defaults, resolver, splitter].map(storedTextOf).join(''),
  );
  return (
    <Form onSubmit={() => void review().catch((failure: unknown) => setAttempt({ error: messageOf(failure) }))}>
      {hasMoved(base, stored) && (
        <Conflict
          base={baseText!}
          stored={storedText!}
          advice="Your weights will replace theirs."
          onContinue={() => edit({ base: stored })}
        />
      )}
      {needsProtocol && (
        <Notice tone="warn">
          <div class="stack">
            <p>
              The mesh carries {service} as {chain.Protocol}, and only requests can be split. Its callers will fail unless it speaks the
              protocol that you choose.
            </p>
            <div class="row">
              <Select label="Protocol" value={protocol} onChange={(chosen) => edit({ protocol: chosen })} options={PROTOCOLS} />
            </div>
          </div>
        </Notice>
      )}
      {targets.length === 1 && (
        <Notice>
          There is no second target yet. Give the instances metadata or tags that differ, such as <code>version = v1</code> and{' '}
          <code>version = v2</code>, and they appear here as subsets. Or add another service below.
        </Notice>
      )}
      <div class="target-cards">
        {live.measures.map((measure) => (
          <TargetCard
            key={measure.target.key}
            measure={measure}
            weight={weights.get(measure.target.key) ?? ''}
            onType={(text) => edit({ weights: new Map(weights).set(measure.target.key, text) })}
            onSlide={(percent) => edit({ weights: rebalance(weights, measure.target.key, percent) })}
          />
        ))}
      </div>
      <div class="stack findings" aria-live="polite">
        {(draft || attempt) && findings.map(({ text, isRefusal }) => <Notice tone={isRefusal && attempt ? 'bad' : 'warn'}>{text}</Notice>)}
      </div>
      {attempt?.error && <Notice tone="bad">{attempt.error}</Notice>}
      <div class="row">
        <WriteButton needs={['service', service]}>Review changes</WriteButton>
        {draft && (
          <button type="button" onClick={() => edit(undefined)}>
            Discard
          </button>
        )}
      </div>
      <Basis {...live} />
      <details open={targets.length === 1}>
        <summary>More targets</summary>
        <div class="row">
          {grouping && (
            <Select
              label="Propose subsets from"
              value={grouping.id}
              onChange={setGroupingId}
              options={Object.fromEntries(groupings.map(({ id, label }) => [id, label]))}
            />
          )}
          <AddService onAdd={(name) => edit({ added: [...added, name] })} />
        </div>
      </details>
    </Form>
  );
}

function hasMoved(base: Entries, stored: Entries): boolean {
  return (['defaults', 'resolver', 'splitter'] as const).some((entry) => base[entry].ModifyIndex !== stored[entry].ModifyIndex);
}

function AddService({ onAdd }: { onAdd: (name: string) => void }) {
  const [name, setName] = useState('');
  const services = useServiceNames();
  const add = (): void => {
    onAdd(name);
    setName('');
  };
  return (
    <>
      <TextField label="Another service" value={name} onChange={setName} suggestions={services} />
      <button type="button" disabled={!services.includes(name)} onClick={add}>
        Add as target
      </button>
    </>
  );
}

/** Writes the entries one after the other, each by compare-and-set, and stops at the first that fails. */
function proposalOf(service: string, changes: readonly EntryChange[], warnings: readonly Finding[]): Proposal {
  const writes = changes.map(({ before, after }) => ({ kind: after.Kind, ...putEntry(writableFields(after), before.ModifyIndex) }));
  const run = async (): Promise<void> => {
    for (const [position, write] of writes.entries()) {
      await write.run().catch((cause: unknown) => {
        if (position === 0) throw cause;
        const done = writes.slice(0, position).map(({ kind }) => kind);
        throw new Error(`Written: ${done.join(', ')}. The weights have not changed. For the ${write.kind}: ${messageOf(cause)}`, { cause });
      });
    }
  };
  return {
    title: `Shift the traffic of ${service}`,
    verb: 'Shift traffic',
    command: writes.map(({ command }) => command).join(' &&\n'),
    run,
    effect: (
      <>
        <WarningList of={warnings.map(({ text }) => text)} />
        {changes.map(({ before, after }) => (
          <>
            <h3>
              {before.ModifyIndex === 0 ? 'Create' : 'Change'} the {after.Kind}
            </h3>
            <EntryWarnings entry={before} />
            <Diff before={storedTextOf(before)} after={formatJson(writableFields(after))} />
          </>
        ))}
      </>
    ),
  };
}

/** The text of a stored entry. It is empty for one that does not exist. */
function storedTextOf(entry: ConfigEntry): string {
  return entry.ModifyIndex === 0 ? '' : formatJson(writableFields(entry));
}
