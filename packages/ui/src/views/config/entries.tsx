import type { ConfigEntry, ConfigEntryKind } from '@lictor/protocol/internal';
import { FileCog } from 'lucide';
import { useState } from 'preact/hooks';
import { type LiveAnswer, useLive, useLiveEach } from '../../api/live.ts';
import { link, navigate } from '../../api/location.ts';
import { lictor, type Operation } from '../../api/request.ts';
import { Action, WriteButton } from '../../components/confirm.tsx';
import { Diff } from '../../components/diff.tsx';
import { Empty } from '../../components/empty.tsx';
import { Form, Select, TextField } from '../../components/fields.tsx';
import { Loaded } from '../../components/loaded.tsx';
import { Page, Section } from '../../components/page.tsx';
import { Source } from '../../components/source.tsx';
import { faultIn } from '../../components/syntax.tsx';
import { type Column, type Filter, Table } from '../../components/table.tsx';
import { TextEditor } from '../../components/text-editor.tsx';
import { Notice } from '../../components/values.tsx';
import { formatJson } from '../../text/format.ts';
import { path } from '../../text/path.ts';
import { checkSyntax } from '../../text/syntax/check.ts';
import { describeFault } from '../../text/syntax/language.ts';
import { checkEntries, deleteEntry, type EntryFields, isKind, KINDS, permissionFor, putEntry, writableFields } from './entry.ts';
import { exampleEntry, FIXED_NAMES } from './examples.ts';
import { EntryWarnings } from './entry-warnings.tsx';

const ALL_KINDS = Object.keys(KINDS).filter(isKind);

/** The API leaves out the name of the mesh entry. */
const nameOf = (entry: ConfigEntry): string => entry.Name ?? entry.Kind;

const COLUMNS: readonly Column<ConfigEntry>[] = [
  { name: 'Name', value: nameOf, cell: (entry) => <a href={link('config', entry.Kind, nameOf(entry))}>{nameOf(entry)}</a> },
  { name: 'Kind', value: ({ Kind }) => Kind },
  { name: 'Modify index', isNumber: true, value: ({ ModifyIndex }) => ModifyIndex },
];

const FILTERS: readonly Filter<ConfigEntry>[] = [
  { name: 'kind', label: 'Of kind', options: ALL_KINDS, matches: ({ Kind }, kind) => Kind === kind },
];

export function EntriesPage() {
  const [kind, setKind] = useState<ConfigEntryKind>('service-defaults');
  const [name, setName] = useState('');
  const answers = useLiveEach<ConfigEntry[]>(ALL_KINDS.map((each) => `/v1/config/${each}`));
  const all: LiveAnswer<ConfigEntry[]> = {
    status: 200,
    error: '',
    ...answers.find(({ status }) => status !== 200 && status !== 403),
    value: answers.flatMap(({ value }) => value ?? []),
    isFiltered: answers.some(({ status, isFiltered }) => isFiltered || status === 403),
  };
  const fixedName = FIXED_NAMES[kind];
  const empty = (
    <Empty title="No config entries" icon={FileCog} command={lictor('config apply', { f: 'mesh/' })}>
      Config entries set the protocols, routes and gateways of the mesh. Start one from an example above, or apply a folder of files.
    </Empty>
  );
  return (
    <Page title="Config entries">
      <Section title="New entry">
        <Form onSubmit={() => navigate(link('config', kind, fixedName ?? name))}>
          <div class="row">
            <Select label="Kind" value={kind} onChange={setKind} options={ALL_KINDS.filter(isEditable)} />
            <TextField label="Name" value={fixedName ?? name} onChange={setName} readOnly={fixedName !== undefined} required />
            <button type="submit">Write its text</button>
          </div>
        </Form>
      </Section>
      <Section title="Entries">
        <Loaded answer={all} what="config entries">
          {(rows) => (
            <Table
              what="config entries"
              rows={rows}
              columns={COLUMNS}
              filters={FILTERS}
              empty={empty}
              id={({ Kind, Name }) => `${Kind}/${Name}`}
            />
          )}
        </Loaded>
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
    entry === undefined ? '' : formatJson({ ...writableFields(entry), ...(kind === 'inline-certificate' && { PrivateKey: '<hidden>' }) });
  const needs = permissionFor(kind, name);
  const write = async (edited: string, from: number): Promise<Operation> => {
    const fault = faultIn(await checkSyntax('json', edited));
    if (fault !== undefined) throw new Error(`This is not valid JSON. ${describeFault(fault)}`);
    const fields = JSON.parse(edited) as EntryFields | null;
    if (fields?.Kind !== kind || (fields.Name ?? kind) !== (entry?.Name ?? name))
      throw new Error(`Kind must stay "${kind}", and Name "${name}".`);
    await checkEntries([fields]);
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
        effect={
          <>
            <EntryWarnings entry={entry} />
            <Diff before={text} after="" />
          </>
        }
        {...deleteEntry(kind, name, index)}
        onDone={() => navigate(link('config'))}
      />
    </>
  );
  return (
    <Page title={`${kind} ${name}`} parents={[['Config entries', link('config')]]} actions={actions}>
      {isEditing && entry && <EntryWarnings entry={entry} />}
      {answer.isAbsent && isEditable(kind) && <Notice>This entry does not exist yet. The text is an example to start from.</Notice>}
      {isEditing || (answer.isAbsent && isEditable(kind)) ? (
        <TextEditor
          label="Entry as JSON"
          title={`Write ${kind} ${name}`}
          needs={needs}
          stored={{ text, index }}
          template={formatJson(exampleEntry(kind, name))}
          write={write}
          // The draft of a new entry must stay when another writer creates the entry.
          onEdit={() => setEditing(true)}
          onSaved={() => setEditing(false)}
          onCancel={() => (entry ? setEditing(false) : navigate(link('config')))}
        />
      ) : (
        <Loaded answer={answer} what="fields of this entry">
          {() => <Source text={text} language="json" />}
        </Loaded>
      )}
      {entry?.Status !== undefined && (
        <Section title="Status">
          <Source text={formatJson(entry.Status)} language="json" />
        </Section>
      )}
    </Page>
  );
}
