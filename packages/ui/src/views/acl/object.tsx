import type { AclPolicy, AclToken } from '@lictor/protocol';
import { useState } from 'preact/hooks';
import { mayLeavePage, useDraftGuard } from '../../api/draft.ts';
import { useLive } from '../../api/live.ts';
import { link, navigate } from '../../api/location.ts';
import { call, lictor, type Operation, operation, requireIndex } from '../../api/request.ts';
import { token } from '../../api/session.ts';
import { Action, propose, WriteButton } from '../../components/confirm.tsx';
import { Conflict } from '../../components/conflict.tsx';
import { CopyButton } from '../../components/copy.tsx';
import { Diff } from '../../components/diff.tsx';
import { Form, TextArea, TextField } from '../../components/fields.tsx';
import { Loaded } from '../../components/loaded.tsx';
import { type NamedLink, Page } from '../../components/page.tsx';
import { Facts, Notice, Time } from '../../components/values.tsx';
import { path } from '../../text/path.ts';
import { describeGrants, GrantFields, type Grants } from './grants.tsx';

const NOUNS = { tokens: 'token', policies: 'policy', roles: 'role' } as const;
type Tab = keyof typeof NOUNS;

type AclObject = Grants &
  Partial<
    Pick<AclPolicy, 'Name' | 'Description' | 'Rules' | 'ModifyIndex'> &
      Pick<AclToken, 'SecretID' | 'Local' | 'AuthMethod' | 'CreateTime' | 'ExpirationTime'>
  >;

export function isObjectTab(tab: string): tab is Tab {
  return Object.hasOwn(NOUNS, tab);
}

/** A token, policy or role. The id `create` stands for a new one. */
export function AclObjectPage({ tab, id }: { tab: Tab; id: string }) {
  const noun = NOUNS[tab];
  const parents: NamedLink[] = [['Access control', link('acls', tab)]];
  if (id === 'create')
    return (
      <Page title={`Create ${noun}`} parents={parents}>
        <ObjectForm tab={tab} target={`/v1/acl/${noun}`} stored={{}} />
      </Page>
    );
  return <StoredObject tab={tab} id={id} parents={parents} />;
}

function StoredObject({ tab, id, parents }: { tab: Tab; id: string; parents: readonly NamedLink[] }) {
  const noun = NOUNS[tab];
  const target = path`/v1/acl/${noun}/${id}`;
  const answer = useLive<AclObject & { readonly Warnings?: readonly string[] }>(target);
  // The secret goes to the clipboard on request, and never into the page or a command.
  const { SecretID: secret, Warnings = [], ...stored } = answer.value ?? {};
  const title = stored.Name || stored.Description || id;
  const actions = answer.value && (
    <>
      {secret !== undefined && secret !== '<hidden>' && <CopyButton label="Copy secret" text={secret} />}
      {tab === 'tokens' && <CloneToken id={id} name={title} />}
      <Action
        needs={['acl']}
        verb="Delete"
        title={`Delete the ${noun} ${title}`}
        isDangerous
        effect={
          secret === token.value ? 'You are signed in with this token.' : 'Every program that relies on it loses these permissions at once.'
        }
        {...operation('DELETE', target, { command: lictor(`acl ${noun} delete`, { [tab === 'tokens' ? 'accessor-id' : 'id']: id }) })}
        onDone={() => navigate(link('acls', tab))}
      />
    </>
  );
  return (
    <Page title={title} parents={parents} actions={actions}>
      <Loaded answer={answer} what={tab}>
        {({ Local, AuthMethod, CreateTime, ExpirationTime }) => (
          <>
            <Facts
              of={{
                ID: id,
                Scope: Local && 'this datacenter',
                'Auth method': AuthMethod,
                Created: CreateTime && <Time at={CreateTime} />,
                Expires: ExpirationTime && <Time at={ExpirationTime} />,
                Grants: describeGrants(stored).join(', '),
              }}
            />
            {Warnings.map((warning) => (
              <Notice key={warning} tone="warn">
                {warning}
              </Notice>
            ))}
            <ObjectForm tab={tab} target={target} stored={stored} />
          </>
        )}
      </Loaded>
    </Page>
  );
}

/** Opens the clone afterwards, because its page has the button that copies the new secret. */
function CloneToken({ id, name }: { id: string; name: string }) {
  const clone = (Description = ''): Operation => ({
    command: lictor('acl token clone', { 'accessor-id': id, description: Description || undefined }),
    run: async () => {
      const { AccessorID } = await call<AclToken>('PUT', path`/v1/acl/token/${id}/clone`, { Description });
      if (mayLeavePage()) navigate(link('acls', 'tokens', AccessorID));
    },
  });
  return (
    <Action
      needs={['acl']}
      verb="Clone"
      title={`Clone the token ${name}`}
      effect="The clone has the same permissions and a new secret. The original stays valid."
      {...clone()}
      input={{ fields: [{ label: 'Description of the clone', value: `Clone of ${name}` }], apply: clone }}
    />
  );
}

function ObjectForm({ tab, target, stored }: { tab: Tab; target: string; stored: AclObject }) {
  const [base, setBase] = useState(stored);
  const [changes, setChanges] = useState<AclObject>({});
  useDraftGuard(Object.keys(changes).length > 0);
  const change = (fields: AclObject): void => setChanges({ ...changes, ...fields });
  const hasConflict = stored.ModifyIndex !== base.ModifyIndex;
  // The same version may have other links, because deleting or renaming a policy does not modify the objects that link to it.
  const from = hasConflict ? base : stored;
  const body = { ...from, ...changes };
  const review = (): void => {
    const { command, run } = operation('PUT', target, { body });
    propose({
      title: `Save the ${NOUNS[tab]}`,
      verb: 'Save',
      effect: <Diff before={textOf(from)} after={textOf(body)} />,
      command,
      run: async () => {
        if (from.ModifyIndex !== undefined) await requireIndex(target, from.ModifyIndex);
        await run();
      },
      onDone: () => navigate(link('acls', tab)),
    });
  };
  return (
    <Form onSubmit={review}>
      {hasConflict && <Conflict base={textOf(base)} stored={textOf(stored)} onContinue={() => setBase(stored)} />}
      {tab !== 'tokens' && <TextField label="Name" value={body.Name ?? ''} onChange={(Name) => change({ Name })} required />}
      <TextField label="Description" value={body.Description ?? ''} onChange={(Description) => change({ Description })} />
      {tab === 'policies' ? (
        <TextArea label="Rules" value={body.Rules ?? ''} onChange={(Rules) => change({ Rules })} />
      ) : (
        <GrantFields key={base.ModifyIndex} initial={body} hasRoles={tab === 'tokens'} onChange={change} />
      )}
      <div>
        <WriteButton needs={['acl']}>Review changes</WriteButton>
      </div>
    </Form>
  );
}

function textOf(object: AclObject): string {
  return [object.Name, object.Description, ...describeGrants(object), object.Rules].map((part) => (part ? `${part}\n` : '')).join('');
}
