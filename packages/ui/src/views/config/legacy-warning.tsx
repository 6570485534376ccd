import type { ConfigEntry } from '@lictor/protocol/internal';
import { Notice } from '../../components/values.tsx';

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
