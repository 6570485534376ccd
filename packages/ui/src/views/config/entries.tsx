import type { ConfigEntry, ConfigEntryKind } from '@lictor/protocol';
import { useState } from 'preact/hooks';
import { type LiveAnswer, useLive } from '../../api/live.ts';
import { link, navigate } from '../../api/location.ts';
import type { Operation } from '../../api/request.ts';
import { Action, WriteButton } from '../../components/confirm.tsx';
import { Diff } from '../../components/diff.tsx';
import { Form, Select, TextField } from '../../components/fields.tsx';
import { Loaded } from '../../components/loaded.tsx';
import { Page, Section } from '../../components/page.tsx';
import { type Column, Table } from '../../components/table.tsx';
import { TextEditor } from '../../components/text-editor.tsx';
import { Code, Notice } from '../../components/values.tsx';
import { formatJson } from '../../text/format.ts';
import { path } from '../../text/path.ts';
import { deleteEntry, emptyEntry, type EntryFields, isKind, KINDS, putEntry, permissionFor, writableFields } from './entry.ts';

/** The only name that an entry of these kinds can have. */
const FIXED_NAMES: Partial<Record<ConfigEntryKind, string>> = { mesh: 'mesh', 'proxy-defaults': 'global', 'exported-services': 'default' };
const ALL_KINDS = Object.keys(KINDS).filter(isKind);

/** The API leaves out the name of the mesh entry. */
const nameOf = (entry: ConfigEntry): string => entry.Name ?? entry.Kind;

const COLUMNS: readonly Column<ConfigEntry>[] = [
  { name: 'Name', value: nameOf, cell: (entry) => <a href={link('config', entry.Kind, nameOf(entry))}>{nameOf(entry)}</a> },
  { name: 'Kind', value: ({ Kind }) => Kind },
  { name: 'Modify index', value: ({ ModifyIndex }) => ModifyIndex },
];

export function EntriesPage() {
  const [kind, setKind] = useState<ConfigEntryKind>('service-defaults');
  const [name, setName] = useState('');
  // The list of kinds is constant, so the hooks run in the same order in every render.
  const answers = ALL_KINDS.map((each) => useLive<ConfigEntry[]>(`/v1/config/${each}`));
  const all: LiveAnswer<ConfigEntry[]> = {
    status: 200,
    error: '',
    ...answers.find(({ status }) => status !== 200 && status !== 403),
    value: answers.flatMap(({ value }) => value ?? []),
    isFiltered: answers.some(({ status, isFiltered }) => isFiltered || status === 403),
  };
  const fixedName = FIXED_NAMES[kind];
  return (
    <Page title="Config entries">
      <Loaded answer={all} what="config entries">
        {(rows) => <Table what="config entries" rows={rows} columns={COLUMNS} id={({ Kind, Name }) => `${Kind}/${Name}`} />}
      </Loaded>
      <Section title="New entry">
        <Form onSubmit={() => navigate(link('config', kind, fixedName ?? name))}>
          <div class="row">
            <Select label="Kind" value={kind} onChange={setKind} options={ALL_KINDS.filter(isEditable)} />
            <TextField label="Name" value={fixedName ?? name} onChange={setName} readOnly={fixedName !== undefined} required />
            <button type="submit">Write its text</button>
          </div>
        </Form>
      </Section>
    </Page>
  );
}

/** Bound gateways are written only by the servers, and the private key of an inline certificate must not be displayed. */
function isEditable(kind: ConfigEntryKind): boolean {
  return kind !== 'bound-api-gateway' && kind !== 'inline-certificate';
}

export function EntryPage({ kind, name }: { kind: ConfigEntryKind; name: string }) {
  const answer = useLive<ConfigEntry>(path`/v1/config/${kind}/${name}`);
  const [isEditing, setEditing] = useState(false);
  const { value: entry } = answer;
  const index = entry?.ModifyIndex ?? 0;
  const text =
    entry === undefined ? '' : formatJson({ ...writableFields(entry), ...('PrivateKey' in entry && { PrivateKey: '<hidden>' }) });
  const needs = permissionFor(kind, name);
  const write = (edited: string, from: number): Operation => {
    const fields = JSON.parse(edited) as EntryFields | null;
    if (fields?.Kind !== kind || (fields.Name ?? kind) !== (entry?.Name ?? name))
      throw new Error(`Kind must stay "${kind}", and Name "${name}".`);
    return putEntry(fields, from);
  };
  const actions = entry && !isEditing && kind !== 'bound-api-gateway' && (
    <>
      {KINDS[kind] === 'service' && (
        <a class="button" href={link('services', name, 'routing')}>
          Show routing
        </a>
      )}
      {isEditable(kind) && (
        <WriteButton needs={needs} onClick={() => setEditing(true)}>
          Edit
        </WriteButton>
      )}
      <Action
        needs={needs}
        verb="Delete"
        title={`Delete ${kind} ${name}`}
        isDangerous
        effect={<Diff before={text} after="" />}
        {...deleteEntry(kind, name, index)}
        onDone={() => navigate(link('config'))}
      />
    </>
  );
  return (
    <Page title={`${kind} ${name}`} parents={[['Config entries', link('config')]]} actions={actions}>
      {isEditing && entry && <LegacyWarning entry={entry} />}
      {isEditing || (answer.isAbsent && isEditable(kind)) ? (
        <TextEditor
          label="Entry as JSON"
          title={`Write ${kind} ${name}`}
          needs={needs}
          stored={{ text, index }}
          template={formatJson(emptyEntry(kind, name))}
          write={write}
          // The draft of a new entry must stay when another writer creates the entry.
          onEdit={() => setEditing(true)}
          onSaved={() => setEditing(false)}
          onCancel={() => (entry ? setEditing(false) : navigate(link('config')))}
        />
      ) : (
        <Loaded answer={answer} what="fields of this entry">
          {() => <Code>{text}</Code>}
        </Loaded>
      )}
      {entry?.Status !== undefined && (
        <Section title="Status">
          <Code>{formatJson(entry.Status)}</Code>
        </Section>
      )}
    </Page>
  );
}

/** Warns that writing this entry stops the deprecated endpoints from managing its intentions, as in Consul. */
export function LegacyWarning({ entry }: { entry: ConfigEntry }) {
  if (!Array.isArray(entry.Sources) || !entry.Sources.some((source: object) => 'LegacyID' in source)) return null;
  return (
    <Notice tone="warn">
      The intentions of {entry.Name} will lose the IDs and metadata that the deprecated API gave them. Tools that use those IDs will no
      longer find them.
    </Notice>
  );
}
