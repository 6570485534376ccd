import type { AclToken } from '@lictor/protocol/internal';
import { mayLeavePage } from '../../api/draft.ts';
import { useLive } from '../../api/live.ts';
import { link, navigate } from '../../api/location.ts';
import { call, lictor, type Operation, operation } from '../../api/request.ts';
import { token } from '../../api/session.ts';
import { Action } from '../../components/confirm.tsx';
import { lazy } from '../../components/lazy.tsx';
import { Loaded } from '../../components/loaded.tsx';
import { type NamedLink, Page } from '../../components/page.tsx';
import { Facts, Time, WarningList } from '../../components/values.tsx';
import { path } from '../../text/path.ts';
import { type AclObject, NOUNS, type Tab } from './model.ts';
import { newTokenLink, TokenSecret } from './secret.tsx';

/** The form brings the parser of rules with it. */
const ObjectForm = lazy(async () => (await import('./form.tsx')).ObjectForm);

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
        <ObjectForm tab={tab} stored={{}} />
      </Page>
    );
  return <StoredObject tab={tab} id={id} parents={parents} />;
}

function StoredObject({ tab, id, parents }: { tab: Tab; id: string; parents: readonly NamedLink[] }) {
  const noun = NOUNS[tab];
  const target = path`/v1/acl/${noun}/${id}`;
  const answer = useLive<AclObject & { readonly SecretID?: string; readonly Warnings?: readonly string[] }>(target);
  // The form does not get the secret, so no command or difference can contain it.
  const { SecretID: secret, Warnings = [], ...stored } = answer.value ?? {};
  const title = stored.Name || stored.Description || id;
  const actions = answer.value && (
    <>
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
            {secret !== undefined && secret !== '<hidden>' && <TokenSecret secret={secret} />}
            <Facts
              of={{
                [tab === 'tokens' ? 'Accessor' : 'ID']: id,
                Scope: tab === 'tokens' && (Local ? 'this datacenter' : 'all datacenters'),
                'Auth method': AuthMethod,
                Created: CreateTime && <Time at={CreateTime} />,
                Expires: ExpirationTime ? <Time at={ExpirationTime} /> : tab === 'tokens' && 'never',
              }}
            />
            <WarningList of={Warnings} />
            <ObjectForm tab={tab} id={id} stored={stored} />
          </>
        )}
      </Loaded>
    </Page>
  );
}

/** Opens the clone afterwards, because its page offers the new secret. */
function CloneToken({ id, name }: { id: string; name: string }) {
  const clone = (Description = ''): Operation => ({
    command: lictor('acl token clone', { 'accessor-id': id, description: Description || undefined }),
    run: async () => {
      const { AccessorID } = await call<AclToken>('PUT', path`/v1/acl/token/${id}/clone`, { Description });
      if (mayLeavePage()) navigate(newTokenLink(AccessorID));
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
