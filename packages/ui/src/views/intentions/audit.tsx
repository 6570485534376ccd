import type { ConfigEntry } from '@lictor/protocol/internal';
import { useLive } from '../../api/live.ts';
import { link } from '../../api/location.ts';
import { Action } from '../../components/confirm.tsx';
import { Live } from '../../components/loaded.tsx';
import { type NamedLink, Section } from '../../components/page.tsx';
import { Table } from '../../components/table.tsx';
import { Notice } from '../../components/values.tsx';
import { putEntry, writableFields } from '../config/entry.ts';
import { EntryWarnings } from '../config/entry-warnings.tsx';
import { describePair, intentionLink } from './pair.ts';
import { changeEntry, type IntentionsEntry, useIntentionsEntry } from './write.tsx';

const MESH = '/v1/config/mesh/mesh';
const START_EFFECT = 'Calls that intentions or the default policy deny will pass, and will be reported as audited.';
const END_EFFECT = 'Calls that are reported as audited will be refused.';

/** The banner of audit mode. It is shown on every page, because a mesh that enforces nothing must never look normal. */
export function AuditBanner() {
  if (useLive<ConfigEntry>(MESH).value?.AuditIntentions !== true) return null;
  return (
    <Notice tone="warn">
      The whole mesh is in <a href={link('intentions', 'observe')}>audit mode</a>. Denied calls pass.
    </Notice>
  );
}

export function MeshAudit() {
  const mesh = useLive<ConfigEntry>(MESH);
  const isOn = mesh.value?.AuditIntentions === true;
  const fields = { ...(mesh.value ? writableFields(mesh.value) : { Kind: 'mesh' }), AuditIntentions: !isOn };
  const verb = isOn ? 'Enforce intentions' : 'Audit the whole mesh';
  const action = (
    <Action
      needs={['mesh']}
      verb={verb}
      title={verb}
      isDangerous
      effect={
        <>
          <p>{isOn ? END_EFFECT : START_EFFECT}</p>
          {mesh.value && <EntryWarnings entry={mesh.value} />}
        </>
      }
      {...putEntry(fields, mesh.value?.ModifyIndex ?? 0)}
    />
  );
  return (
    <Section title="Audit mode" actions={mesh.status !== 0 && action}>
      <p class="muted">
        {mesh.status !== 0 && `Audit mode is ${isOn ? 'on' : 'off'} for the mesh. `}
        In audit mode a denial is reported and not enforced. It is switched here for the mesh, on the page of a service for its callers, or
        in one intention.
      </p>
      <Live<IntentionsEntry[]> from="/v1/config/service-intentions" what="destinations">
        {(entries) => (
          <Table
            what="destinations or intentions in audit mode"
            scope="audited"
            rows={entries.flatMap(auditedIn)}
            id={([, href]) => href}
            columns={[{ name: 'In audit mode', value: ([name]) => name, cell: ([name, href]) => <a href={href}>{name}</a> }]}
          />
        )}
      </Live>
    </Section>
  );
}

function auditedIn({ Name: Destination, Audit, Sources = [] }: IntentionsEntry): NamedLink[] {
  const pairs = Sources.filter((source) => source.Audit).map(({ Name, Peer = '' }) => ({ Source: Name, SourcePeer: Peer, Destination }));
  const links = pairs.map((pair): NamedLink => [describePair(pair), intentionLink(pair)]);
  return Audit ? [[`all calls to ${Destination}`, link('services', Destination, 'intentions')], ...links] : links;
}

function describeAudit(name: string, isOn: boolean, isMeshAudited: boolean): string {
  if (isOn) return `${name} is in audit mode. Denied calls to it pass.`;
  if (isMeshAudited) return `Denied calls to ${name} pass, because the whole mesh is in audit mode.`;
  return `Intentions are enforced: denied calls to ${name} are refused. In audit mode they would pass, and be reported.`;
}

export function DestinationAudit({ name }: { name: string }) {
  const { value: entry } = useIntentionsEntry(name);
  const isMeshAudited = useLive<ConfigEntry>(MESH).value?.AuditIntentions === true;
  if (entry === undefined) return null;
  const { Audit: isOn, ...enforced } = entry;
  const verb = isOn ? 'End audit mode' : 'Start audit mode';
  return (
    <Notice tone={isOn || isMeshAudited ? 'warn' : 'plain'}>
      <div class="heading">
        <p>{describeAudit(name, isOn === true, isMeshAudited)}</p>
        <Action
          needs={['intention', name]}
          verb={verb}
          title={`${verb} for ${name}`}
          isDangerous
          {...(isOn ? changeEntry(entry, enforced, END_EFFECT) : changeEntry(entry, { ...entry, Audit: true }, START_EFFECT))}
        />
      </div>
    </Notice>
  );
}
