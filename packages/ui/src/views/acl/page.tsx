import {
  type AclAuthMethod,
  type AclBindingRule,
  type AclPolicy,
  type AclRole,
  type AclToken,
  GLOBAL_MANAGEMENT_POLICY_ID,
} from '@lictor/protocol/internal';
import { KeyRound, Link, ShieldOff, Users } from 'lucide';
import { link, navigate } from '../../api/location.ts';
import { lictor } from '../../api/request.ts';
import { settings } from '../../api/session.ts';
import { WriteButton } from '../../components/confirm.tsx';
import { Empty } from '../../components/empty.tsx';
import { Page, Section, Tabs } from '../../components/page.tsx';
import { type Column, type Filter, LiveTable } from '../../components/table.tsx';
import { Tags, Time } from '../../components/values.tsx';
import { describeGrants, type Grants } from './model.ts';
import { AclObjectPage, isObjectTab } from './object.tsx';

const TABS = { tokens: 'Tokens', policies: 'Policies', roles: 'Roles', 'auth-methods': 'Auth methods' };

function nameColumn(tab: string): Column<AclPolicy | AclRole> {
  return { name: 'Name', value: ({ Name }) => Name, cell: ({ ID, Name }) => <a href={link('acls', tab, ID)}>{Name}</a> };
}

const tokenName = ({ Description }: AclToken): string => Description || '(no description)';

const DESCRIPTION: Column<{ Description: string }> = { name: 'Description', value: ({ Description }) => Description };
const GRANTS: Column<Grants> = {
  name: 'Grants',
  value: (grants) => describeGrants(grants).join(' '),
  cell: (grants) => <Tags of={describeGrants(grants)} />,
};
const TOKENS: readonly Column<AclToken>[] = [
  { name: 'Name', value: tokenName, cell: (token) => <a href={link('acls', 'tokens', token.AccessorID)}>{tokenName(token)}</a> },
  { name: 'Accessor', value: ({ AccessorID }) => AccessorID, cell: ({ AccessorID }) => <code>{AccessorID}</code> },
  GRANTS,
  { name: 'Scope', value: ({ Local }) => (Local ? 'local' : 'global') },
  { name: 'Expires', value: ({ ExpirationTime }) => ExpirationTime, cell: ({ ExpirationTime }) => <Time at={ExpirationTime} /> },
];
const TOKEN_FILTERS: readonly Filter<AclToken>[] = [
  {
    name: 'kind',
    label: 'Kind',
    options: { 'global-management': 'Management', global: 'Global', local: 'Local' },
    matches: ({ Local, Policies }, kind) =>
      kind === (Local ? 'local' : 'global') ||
      (kind === 'global-management' && Policies?.some(({ ID }) => ID === GLOBAL_MANAGEMENT_POLICY_ID) === true),
  },
];
const POLICIES: readonly Column<AclPolicy>[] = [
  nameColumn('policies'),
  DESCRIPTION,
  { name: 'Datacenters', value: ({ Datacenters }) => Datacenters?.join(', ') || 'all' },
];
const ROLES: readonly Column<AclRole>[] = [nameColumn('roles'), DESCRIPTION, GRANTS];
const METHODS: readonly Column<AclAuthMethod>[] = [
  { name: 'Name', value: ({ Name }) => Name },
  { name: 'Type', value: ({ Type }) => Type },
  DESCRIPTION,
  { name: 'Tokens', value: ({ TokenLocality }) => TokenLocality || 'local' },
  { name: 'Longest lifetime', value: ({ MaxTokenTTL }) => MaxTokenTTL },
];
const BINDINGS: readonly Column<AclBindingRule>[] = [
  { name: 'Auth method', value: ({ AuthMethod }) => AuthMethod },
  { name: 'Selector', value: ({ Selector }) => Selector || 'every login' },
  { name: 'Grants', value: ({ BindType, BindName }) => `${BindType} ${BindName}` },
  DESCRIPTION,
];

/** The list of a tab, or one of its objects. */
export function AclPage({ tab, id }: { tab: string; id: string }) {
  return isObjectTab(tab) && id ? <AclObjectPage tab={tab} id={id} /> : <AclLists tab={tab || 'tokens'} />;
}

function AclLists({ tab }: { tab: string }) {
  if (!settings.value.ACLsEnabled)
    return (
      <Page title="Access control">
        <Empty title="ACLs are off, so every caller may do everything" icon={ShieldOff} command="lictor acl bootstrap">
          Set <code>{'acl { enabled = true, default_policy = "deny" }'}</code> on every agent and restart them. Then this command creates
          the first token.
        </Empty>
      </Page>
    );
  return (
    <Page
      title="Access control"
      actions={
        tab !== 'auth-methods' && (
          <WriteButton needs={['acl']} onClick={() => navigate(link('acls', tab, 'create'))}>
            Create
          </WriteButton>
        )
      }
    >
      <Tabs tabs={TABS} current={tab} href={(each) => link('acls', each)} />
      {tab === 'tokens' && (
        <LiveTable from="/v1/acl/tokens" what="tokens" columns={TOKENS} filters={TOKEN_FILTERS} id={({ AccessorID }) => AccessorID} />
      )}
      {tab === 'policies' && <LiveTable from="/v1/acl/policies" what="policies" columns={POLICIES} id={({ ID }) => ID} />}
      {tab === 'roles' && <LiveTable from="/v1/acl/roles" what="roles" columns={ROLES} id={({ ID }) => ID} empty={<NoRoles />} />}
      {tab === 'auth-methods' && (
        <>
          <LiveTable from="/v1/acl/auth-methods" what="auth methods" columns={METHODS} id={({ Name }) => Name} empty={<NoMethods />} />
          <Section title="Binding rules">
            <LiveTable
              from="/v1/acl/binding-rules"
              what="binding rules"
              scope="bindings"
              columns={BINDINGS}
              id={({ ID }) => ID}
              empty={<NoBindings />}
            />
          </Section>
        </>
      )}
    </Page>
  );
}

function NoRoles() {
  return (
    <Empty title="No roles" icon={Users} command={lictor('acl role create', { name: 'frontend', 'service-identity': 'web' })}>
      A role bundles policies and identities, so that one change reaches all its tokens. Choose "Create", or use a terminal.
    </Empty>
  );
}

function NoMethods() {
  const command = lictor('acl auth-method create', { name: 'sso', type: 'oidc', config: '@sso.json' });
  return (
    <Empty title="No auth methods" icon={KeyRound} command={command}>
      An auth method gives tokens to users of OIDC, and to programs that have a JWT or an account of Kubernetes or AWS.
    </Empty>
  );
}

function NoBindings() {
  const command = lictor('acl binding-rule create', { method: 'sso', 'bind-type': 'role', 'bind-name': 'frontend' });
  return (
    <Empty title="No binding rules" icon={Link} command={command}>
      A binding rule says what the logins of an auth method are granted. Without one, every login is refused.
    </Empty>
  );
}
