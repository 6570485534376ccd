import type { ConfigEntry } from '@lictor/protocol/internal';
import { Notice } from '../../components/values.tsx';

/** The effects of changing a stored entry that its difference does not show. */
export function EntryWarnings({ entry }: { entry: ConfigEntry }) {
  return (
    <>
      <ManagedWarning entry={entry} />
      <LegacyWarning entry={entry} />
    </>
  );
}

function ManagedWarning({ entry }: { entry: ConfigEntry }) {
  if (entry.Meta?.['external-source'] !== 'kubernetes') return null;
  return (
    <Notice tone="warn">
      Kubernetes manages this entry, and its controller undoes changes that are made here. Change the {entry.Kind} {entry.Name} through a
      resource in Kubernetes.
    </Notice>
  );
}

/** Warns that writing this entry stops the deprecated endpoints from managing its intentions, as in Consul. */
function LegacyWarning({ entry }: { entry: ConfigEntry }) {
  if (!Array.isArray(entry.Sources) || !entry.Sources.some((source: object) => 'LegacyID' in source)) return null;
  return (
    <Notice tone="warn">
      The intentions of {entry.Name} will lose the IDs and metadata that the deprecated API gave them. Tools that use those IDs will no
      longer find them.
    </Notice>
  );
}
