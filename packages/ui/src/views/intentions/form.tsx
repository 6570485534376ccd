import { useState } from 'preact/hooks';
import { useDraftGuard } from '../../api/draft.ts';
import { useServiceNames } from '../../api/live.ts';
import { link, navigate } from '../../api/location.ts';
import { Action, propose, WriteButton } from '../../components/confirm.tsx';
import { Conflict } from '../../components/diff.tsx';
import { Form, Select, TextField } from '../../components/fields.tsx';
import { Loaded } from '../../components/loaded.tsx';
import { Page, Section } from '../../components/page.tsx';
import { Source } from '../../components/source.tsx';
import { Notice } from '../../components/values.tsx';
import { formatJson } from '../../text/format.ts';
import { writableFields } from '../config/entry.ts';
import { Explanation } from './explanation.tsx';
import { describePair, intentionLink, type Pair, type Permission, type Rule } from './pair.ts';
import { NEW_PERMISSION, PermissionList } from './permissions.tsx';
import { changeEntry, type IntentionsEntry, ruleIn, useIntentionsEntry, withRule } from './write.tsx';

const MODES = { allow: 'Allow', deny: 'Deny', audit: 'Audit: report what a denial would refuse', requests: 'Decide for each request (L7)' };
type Mode = keyof typeof MODES;

interface Fields {
  readonly mode: Mode;
  readonly permissions: readonly Permission[];
  readonly description: string;
}

/** Asks for the pair first, so that the form can show an intention that the pair already has. */
export function NewIntentionPage({ destination }: { destination: string }) {
  const [pair, setPair] = useState({ Source: '', SourcePeer: '', Destination: destination });
  const names = ['*', ...useServiceNames()];
  return (
    <Page title="Create intention" parents={[['Intentions', link('intentions')]]}>
      <Form onSubmit={() => navigate(intentionLink(pair))}>
        <p class="muted">The services need not exist yet. * stands for all services.</p>
        <div class="row">
          <TextField label="Source" value={pair.Source} onChange={(Source) => setPair({ ...pair, Source })} suggestions={names} required />
          <TextField
            label="Peer of the source"
            placeholder="this cluster"
            value={pair.SourcePeer}
            onChange={(SourcePeer) => setPair({ ...pair, SourcePeer })}
          />
          <TextField
            label="Destination"
            value={pair.Destination}
            onChange={(Destination) => setPair({ ...pair, Destination })}
            suggestions={names}
            required
          />
          <button type="submit" class="primary">
            Continue
          </button>
        </div>
      </Form>
    </Page>
  );
}

export function IntentionPage({ pair }: { pair: Pair }) {
  const answer = useIntentionsEntry(pair.Destination);
  const { value: entry } = answer;
  const title = describePair(pair);
  const actions = entry && ruleIn(entry, pair) && (
    <Action
      needs={['intention', pair.Destination]}
      verb="Delete"
      title={`Delete ${title}`}
      isDangerous
      {...changeEntry(entry, withRule(entry, pair, undefined), 'A wildcard or the default policy will decide about its calls.')}
      onDone={showList}
    />
  );
  return (
    <Page title={title} parents={[['Intentions', link('intentions')]]} actions={actions}>
      <Loaded answer={answer} what="intentions">
        {(stored) => <RuleForm entry={stored} pair={pair} />}
      </Loaded>
      {pair.Source !== '*' && pair.Destination !== '*' && (
        <Section title="What holds now">
          <Explanation pair={pair} />
        </Section>
      )}
    </Page>
  );
}

function RuleForm({ entry, pair }: { entry: IntentionsEntry; pair: Pair }) {
  const [base, setBase] = useState(entry);
  const [edits, setEdits] = useState<Partial<Fields>>({});
  useDraftGuard(Object.keys(edits).length > 0);
  const edit = (fields: Partial<Fields>): void => setEdits({ ...edits, ...fields });
  const stored = ruleIn(entry, pair);
  const baseRule = ruleIn(base, pair);
  const hasConflict = textOf(baseRule) !== textOf(stored);
  // A change of the destination's other intentions is no conflict, and is kept.
  const from = hasConflict ? base : entry;
  const { mode, permissions, description } = { ...fieldsOf(baseRule), ...edits };
  const rules: Record<Mode, Rule> = {
    allow: { Action: 'allow' },
    deny: { Action: 'deny' },
    audit: { Action: 'deny', Audit: true },
    requests: { Permissions: permissions },
  };
  const changed = withRule(from, pair, { ...rules[mode], Description: description || undefined });
  return (
    <div class="columns">
      <Section title={stored ? 'Rule' : 'New rule'}>
        <Form
          onSubmit={() => propose({ title: `Save ${describePair(pair)}`, verb: 'Save', ...changeEntry(from, changed), onDone: showList })}
        >
          {hasConflict && (
            <Conflict base={textOf(baseRule)} stored={textOf(stored)} isDeleted={!stored} onContinue={() => setBase(entry)} />
          )}
          <Select label="Action" value={mode} onChange={(value) => edit({ mode: value })} options={MODES} />
          {mode === 'audit' && (
            <Notice tone="warn">
              An audited intention allows nothing. The calls pass only if a wildcard or the default policy allows them.
            </Notice>
          )}
          {mode === 'requests' && <PermissionList value={permissions} onChange={(value) => edit({ permissions: value })} />}
          <TextField label="Description" value={description} onChange={(value) => edit({ description: value })} />
          <div>
            <WriteButton needs={['intention', pair.Destination]}>Review changes</WriteButton>
          </div>
        </Form>
      </Section>
      <Section title="The entry with this rule" actions={<a href={link('config', 'service-intentions', pair.Destination)}>Open as text</a>}>
        <Source text={formatJson(writableFields(changed))} language="json" />
      </Section>
    </div>
  );
}

function textOf(rule: Rule | undefined): string {
  if (rule === undefined) return '';
  return formatJson({ Action: rule.Action, Audit: rule.Audit, Permissions: rule.Permissions, Description: rule.Description });
}

function fieldsOf(rule: Rule | undefined): Fields {
  return { mode: modeOf(rule), permissions: rule?.Permissions ?? [NEW_PERMISSION], description: rule?.Description ?? '' };
}

function modeOf(rule: Rule | undefined): Mode {
  if (rule?.Permissions?.length) return 'requests';
  return rule?.Audit ? 'audit' : (rule?.Action ?? 'allow');
}

function showList(): void {
  navigate(link('intentions'));
}
