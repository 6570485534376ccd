import { foldName } from '@lictor/protocol/internal';
import type { ConfigEntryInput } from '@lictor/sdk';

// Consul 1.8 keeps each intention by itself. Later versions, and Lictor, keep those of one destination in a `service-intentions` entry.

/** An intention as Consul 1.8 lists it. */
export interface LegacyIntention {
  readonly ID: string;
  readonly SourceNS: string;
  readonly SourceName: string;
  readonly DestinationNS: string;
  readonly DestinationName: string;
  readonly Action: string;
  readonly Description?: string;
  readonly Precedence: number;
}

export interface Source {
  readonly Name: string;
  readonly Action?: string;
  readonly Description?: string;
  readonly LegacyID?: string;
}

export type IntentionsEntry = ConfigEntryInput & { readonly Name: string; readonly Sources: readonly Source[] };

/** Of two intentions that differ only in a wildcard for the namespace, the one with the higher precedence decides, and is kept. */
export function groupIntentions(intentions: readonly LegacyIntention[]): IntentionsEntry[] {
  const deciding = intentions
    .filter(({ SourceNS, DestinationNS }) => [SourceNS, DestinationNS].every((namespace) => namespace === 'default' || namespace === '*'))
    .toSorted((a, b) => a.Precedence - b.Precedence);
  return Array.from(Map.groupBy(deciding, ({ DestinationName }) => foldName(DestinationName)).values(), (group) => {
    const Name = group[0]?.DestinationName ?? '';
    const sources = new Map(
      group.map(({ ID, SourceName, Action, Description = '' }) => [
        foldName(SourceName),
        { Name: SourceName, Action, Description, LegacyID: ID },
      ]),
    );
    return { Kind: 'service-intentions', Name, Sources: [...sources.values()].toSorted((a, b) => (a.Name < b.Name ? -1 : 1)) };
  });
}

/** Removes the IDs, times and metadata that the older API gives to sources, and that a written entry must not have. */
export function withoutLegacyFields(entry: IntentionsEntry): ConfigEntryInput {
  const Sources = entry.Sources.map((source) =>
    Object.fromEntries(Object.entries(source).filter(([field]) => !field.startsWith('Legacy'))),
  );
  return { ...entry, Sources };
}

/** Whether two entries have the same sources of the older API. Writing `wanted` would then only lose the IDs of the stored ones. */
export function isSameLegacyEntry(stored: IntentionsEntry, wanted: IntentionsEntry): boolean {
  const describe = ({ Sources }: IntentionsEntry): string =>
    Sources.map(({ Name, Action, Description = '' }) => JSON.stringify([Name, Action, Description]))
      .toSorted()
      .join();
  const isLegacy = ({ Sources }: IntentionsEntry): boolean => Sources.every(({ LegacyID }) => Boolean(LegacyID));
  return isLegacy(stored) && isLegacy(wanted) && describe(stored) === describe(wanted);
}
