import { GLOBAL_MANAGEMENT_POLICY_ID, GLOBAL_READ_ONLY_POLICY_ID } from '@lictor/protocol/internal';
import { useMemo, useState } from 'preact/hooks';
import { useDraftGuard } from '../../api/draft.ts';
import { useLive } from '../../api/live.ts';
import { datacenter, link, navigate, remoteDatacenter } from '../../api/location.ts';
import { call, curl, requireIndex } from '../../api/request.ts';
import { propose, WriteButton } from '../../components/confirm.tsx';
import { Conflict, Diff } from '../../components/diff.tsx';
import { Checkbox, type Editing, Form, TextField } from '../../components/fields.tsx';
import { Picker } from '../../components/picker.tsx';
import { SourceField } from '../../components/source-field.tsx';
import { Source } from '../../components/source.tsx';
import { Notice, WarningList } from '../../components/values.tsx';
import { keepLineEndings } from '../../text/bytes.ts';
import { plural } from '../../text/format.ts';
import { path } from '../../text/path.ts';
import { checkRules, findNameProblem, isDatacenter, parseLifetime } from './checks.ts';
import { aclCommand, type AclWrite } from './command.ts';
import { GrantFields } from './grant-fields.tsx';
import { type AclObject, describeGrants, describeObject, type Link, NOUNS, type Tab } from './model.ts';
import { newTokenLink } from './secret.tsx';

const LIFETIMES = ['1h', '12h', '7d', '30d', '90d', '365d'];
const EXAMPLE_RULES = '# For example:\nkey_prefix "shop/" {\n  policy = "read"\n}';

interface Props {
  readonly tab: Tab;
  /** The ID of the stored object; undefined for a new one. */
  readonly id?: string;
  readonly stored: AclObject;
}

/** Creates or edits a token, policy or role. Each field is checked as the servers will check it, before the confirmation opens. */
export function ObjectForm({ tab, id, stored }: Props) {
  const [base, setBase] = useState(stored);
  const [changes, setChanges] = useState<AclObject>({});
  const [wasSubmitted, setSubmitted] = useState(false);
  useDraftGuard(Object.keys(changes).length > 0);
  const change = (fields: AclObject): void => setChanges((earlier) => ({ ...earlier, ...fields }));
  const hasConflict = stored.ModifyIndex !== base.ModifyIndex;
  // The same version may have other links, because deleting or renaming a policy does not modify the objects that link to it.
  const from = hasConflict ? base : stored;
  const body = { ...from, ...changes };
  // The command refuses to create a token or role that grants nothing.
  const lacksGrants = id === undefined && tab !== 'policies' && describeGrants(body).length === 0;
  const review = (): void => {
    setSubmitted(true);
    if (!lacksGrants) proposeWrite({ tab, id, body, changes }, from);
  };
  return (
    <div class="acl-form">
      <Form onSubmit={review}>
        {hasConflict && <Conflict base={describeObject(base)} stored={describeObject(stored)} onContinue={() => setBase(stored)} />}
        <div class="columns">
          {tab !== 'tokens' && <NameField tab={tab} id={id} storedName={from.Name} value={body} onChange={change} />}
          <TextField label="Description" value={body.Description ?? ''} onChange={(Description) => change({ Description })} />
          {tab === 'tokens' && id === undefined && <LifetimeField onChange={change} />}
        </div>
        {tab === 'tokens' && id === undefined && (
          <Checkbox
            label={`Local: valid only in ${datacenter.value}`}
            value={body.Local ?? false}
            onChange={(Local) => change({ Local })}
          />
        )}
        {tab !== 'policies' ? (
          <GrantFields
            value={body}
            onChange={change}
            hasRoles={tab === 'tokens'}
            problem={
              lacksGrants && wasSubmitted ? `This ${NOUNS[tab]} grants nothing. Choose from at least one of these lists.` : undefined
            }
          />
        ) : id === GLOBAL_MANAGEMENT_POLICY_ID || id === GLOBAL_READ_ONLY_POLICY_ID ? (
          <>
            <Notice>This policy is built in, so its rules cannot be changed.</Notice>
            <Source text={body.Rules?.trim() ?? ''} language="hcl" />
          </>
        ) : (
          <PolicyFields value={body} onChange={change} />
        )}
        <div>
          <WriteButton needs={['acl']}>Review changes</WriteButton>
        </div>
      </Form>
    </div>
  );
}

function proposeWrite(write: AclWrite, from: AclObject): void {
  const { tab, id, body } = write;
  const noun = NOUNS[tab];
  const target = id === undefined ? `/v1/acl/${noun}` : path`/v1/acl/${noun}/${id}`;
  let next = link('acls', tab);
  propose({
    title: `${id === undefined ? 'Create' : 'Save'} the ${noun}`,
    verb: 'Save',
    effect: <Diff before={describeObject(from)} after={describeObject(body)} />,
    command: aclCommand(write, remoteDatacenter.value) ?? curl('PUT', target, JSON.stringify(body)),
    run: async () => {
      if (from.ModifyIndex !== undefined) await requireIndex(target, from.ModifyIndex);
      const { AccessorID } = await call<{ readonly AccessorID?: string }>('PUT', target, body);
      if (id === undefined && AccessorID !== undefined) next = newTokenLink(AccessorID);
    },
    onDone: () => navigate(next),
  });
}

function NameField(props: Editing<AclObject> & { tab: 'policies' | 'roles'; id: string | undefined; storedName: string | undefined }) {
  const { tab, id, storedName, value, onChange } = props;
  const others = useLive<Link[]>(`/v1/acl/${tab}`).value?.filter(({ ID }) => ID !== id) ?? [];
  const { Name: name = '' } = value;
  // A built-in policy may keep a name that no other could get.
  const problem = name === storedName ? undefined : findNameProblem(NOUNS[tab], name, others);
  return <TextField label="Name" value={name} onChange={(Name) => onChange({ Name })} problem={problem} required />;
}

function LifetimeField({ onChange }: Pick<Editing<AclObject>, 'onChange'>) {
  const [text, setText] = useState('');
  const edit = (edited: string): void => {
    const lifetime = parseLifetime(edited);
    setText(edited);
    onChange({ ExpirationTTL: 'ttl' in lifetime ? lifetime.ttl : undefined });
  };
  const lifetime = text.trim() === '' ? undefined : parseLifetime(text);
  const expiry = lifetime && 'ms' in lifetime ? new Date(Date.now() + lifetime.ms) : undefined;
  return (
    <TextField
      label="Expires after"
      placeholder="never"
      suggestions={LIFETIMES}
      value={text}
      onChange={edit}
      hint={
        expiry
          ? `It ends on ${expiry.toLocaleString('en', { dateStyle: 'long', timeStyle: 'short' })}.`
          : 'For example 12h or 30d. It cannot be changed later.'
      }
      problem={lifetime && 'problem' in lifetime ? lifetime.problem : undefined}
    />
  );
}

function PolicyFields({ value: { Rules = '', Datacenters = [] }, onChange }: Editing<AclObject>) {
  const { count, warnings, fault } = useMemo(() => checkRules(Rules), [Rules]);
  const datacenters = useLive<string[]>('/v1/catalog/datacenters').value ?? [];
  return (
    <>
      <SourceField
        label="Rules"
        value={Rules}
        onChange={(edited) => onChange({ Rules: keepLineEndings(Rules, edited) })}
        language={Rules.trimStart().startsWith('{') ? 'json' : 'hcl'}
        placeholder={EXAMPLE_RULES}
        fault={fault}
        status={Rules.trim() === '' ? 'Write the rules in HCL or JSON.' : plural(count, 'rule')}
        isStrict
      />
      <WarningList of={warnings} />
      <Picker
        label="Datacenters"
        placeholder={Datacenters.length === 0 ? 'All. Choose some to limit the policy to them' : 'Search datacenters'}
        value={Datacenters}
        onChange={(names) => onChange({ Datacenters: names })}
        nameOf={(name) => name}
        options={datacenters.map((item) => ({ item }))}
        parse={(item) => (isDatacenter(item) ? [{ item, detail: 'as typed' }] : [])}
        nothing="The name of a datacenter has lower-case letters, digits, - and _."
      />
    </>
  );
}
