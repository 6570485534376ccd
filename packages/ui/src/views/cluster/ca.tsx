import type { CaConfiguration, CaRoot, CaRoots } from '@lictor/protocol/internal';
import { useState } from 'preact/hooks';
import { useLive } from '../../api/live.ts';
import { operation, requireIndex } from '../../api/request.ts';
import { Action } from '../../components/confirm.tsx';
import { CopyButton } from '../../components/copy.tsx';
import { Select } from '../../components/fields.tsx';
import { Live, Loaded } from '../../components/loaded.tsx';
import { Page, Section } from '../../components/page.tsx';
import { type Column, Table } from '../../components/table.tsx';
import { Facts, Notice, Status, Time } from '../../components/values.tsx';
import { Expiry, ExpiryDate } from './expiry.tsx';

const CONFIGURATION = '/v1/connect/ca/configuration';
const KEYS = ['ec 256', 'ec 384', 'rsa 2048', 'rsa 4096'];

const keyOf = (root: CaRoot): string => `${root.PrivateKeyType} ${root.PrivateKeyBits}`;

const COLUMNS: readonly Column<CaRoot>[] = [
  {
    name: 'Root',
    cell: ({ Name, ID }) => (
      <>
        {Name}
        <div class="muted">
          <code>{ID}</code>
        </div>
      </>
    ),
  },
  {
    name: 'State',
    cell: ({ Active, RotatedOutAt }) => (
      <>
        <Status is={Active ? 'active' : 'retired'} />
        {!Active && <Time at={RotatedOutAt} />}
      </>
    ),
  },
  { name: 'Key', value: keyOf },
  {
    name: 'Expires',
    value: ({ NotAfter }) => NotAfter,
    cell: ({ NotAfter }) => <ExpiryDate at={NotAfter} />,
  },
  { name: 'Certificate', cell: ({ RootCert }) => <CopyButton label="Copy PEM" text={RootCert} /> },
];

export function CaPage() {
  const roots = useLive<CaRoots>('/v1/connect/ca/roots');
  const active = roots.value?.Roots.find(({ Active }) => Active);
  return (
    <Page title="Certificate authority">
      <Loaded answer={roots} what="roots">
        {({ TrustDomain, Roots }) => (
          <>
            <Facts of={{ 'Trust domain': TrustDomain }} />
            {Roots.length > 1 && (
              <Notice>
                A rotation is in progress. A retired root stays trusted until all certificates that it has signed have expired.
              </Notice>
            )}
            <Table what="roots" rows={Roots} columns={COLUMNS} id={({ ID }) => ID} />
          </>
        )}
      </Loaded>
      {active && (
        <Section title="Expiry">
          <Expiry root={active} />
        </Section>
      )}
      <Section title="Configuration">
        <Live<CaConfiguration> from={CONFIGURATION} what="settings">
          {(configuration) => active && <Rotation key={active.ID} active={active} {...configuration} />}
        </Live>
      </Section>
    </Page>
  );
}

function Rotation({ active, Provider, Config, ModifyIndex }: CaConfiguration & { active: CaRoot }) {
  const others = KEYS.filter((each) => each !== keyOf(active));
  const [key, setKey] = useState(others[0] ?? '');
  const [PrivateKeyType, bits] = key.split(' ');
  // Keys are written in any case, with or without underscores. A private key must reach neither the page nor the command.
  const kept = Object.entries(Config).filter(([name]) => !/^(?:privatekey.*|rootcert)$/i.test(name.replaceAll('_', '')));
  const body = { Provider, Config: { ...Object.fromEntries(kept), PrivateKeyType, PrivateKeyBits: Number(bits) } };
  const rotate = operation('PUT', CONFIGURATION, { body });
  return (
    <>
      <Facts
        of={{ Provider, ...Object.fromEntries(kept.filter(([name]) => /ttl$/i.test(name)).map(([name, value]) => [name, String(value)])) }}
      />
      <div class="card padded stack">
        <p class="muted">
          Another kind of key rotates the root. To rotate to a key or root of your own, use <code>lictor connect ca set-config</code>.
        </p>
        {Provider === 'consul' && (
          <div class="row">
            <Select label="New key" value={key} onChange={setKey} options={others} />
            <Action
              needs={['operator']}
              verb="Rotate root"
              title={`Rotate to a root with an ${key} key`}
              isDangerous
              effect="The servers generate a self-signed root, which also replaces one that you have provided. The present root cross-signs it, and all services get new certificates while their traffic goes on."
              command={rotate.command}
              run={() => requireIndex(CONFIGURATION, ModifyIndex).then(rotate.run)}
            />
          </div>
        )}
      </div>
    </>
  );
}
