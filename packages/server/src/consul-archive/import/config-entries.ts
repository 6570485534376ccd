import { messageOf, type Steps } from '@lictor/base';
import {
  createIntentionsEntry,
  encodeConfigEntry,
  encodeIntentionsEntry,
  parseConfigEntry,
  type ServiceIntentions,
  validateExtensions,
} from '@lictor/mesh/internal';
import { type ConfigEntry, DEFAULT_NAMESPACE, WILDCARD } from '@lictor/protocol/internal';
import { configEntriesTable, configEntryKey, objectsOf } from '../../state/tables/config-entries.ts';
import { rowKey } from '../../state/tables/keys.ts';
import type { RecordData } from '../read/records.ts';
import { checkName } from './catalog.ts';
import type { Notes } from './notes.ts';
import type { ImportedRows } from './rows.ts';

type LegacyIntention = RecordData<'Intention'>;

/** Carries config entries over as they are, and turns the intentions of Consul 1.8 into entries, as Consul 1.9 does at its first start. */
export class ConfigEntryImport {
  readonly #rows: ImportedRows;
  readonly #notes: Notes;
  readonly #keys = new Set<string>();
  /** Legacy intentions by the keys of their destination and their source. */
  readonly #legacy = new Map<string, Map<string, LegacyIntention>>();

  constructor(rows: ImportedRows, notes: Notes) {
    this.#rows = rows;
    this.#notes = notes;
  }

  addEntry(entry: ConfigEntry): void {
    checkName(entry.Kind, entry.Name);
    this.#rows.add(configEntriesTable, entry);
    this.#keys.add(configEntriesTable.key(entry));
    const problem = findWriteProblem(entry);
    if (problem === undefined) return;
    const sentence = `A config entry carries over, but Lictor would refuse to write it and may not act on all of it (${problem})`;
    this.#notes.add(sentence, `${entry.Kind}/${entry.Name}`);
  }

  /** Consul's community edition matches only the default namespace, and prefers an intention that names it to one with a wildcard. */
  addLegacyIntention(intention: LegacyIntention): void {
    const { SourceNS, SourceName, DestinationNS, DestinationName } = intention;
    checkName('destination', DestinationName);
    const sources = this.#legacy.get(rowKey(DestinationName)) ?? new Map<string, LegacyIntention>();
    const rival = sources.get(rowKey(SourceName));
    const matches = [SourceNS, DestinationNS].every((namespace) => ['', DEFAULT_NAMESPACE, WILDCARD].includes(namespace));
    const wins = matches && (rival === undefined || intention.Precedence > rival.Precedence);
    if (wins) this.#legacy.set(rowKey(DestinationName), sources.set(rowKey(SourceName), intention));
    const unused = wins ? rival : intention;
    if (unused !== undefined) this.#notes.add('Intentions that have no effect because of their namespaces are left out', unused.ID);
  }

  /** An archive from the middle of Consul's own conversion has both forms of some intentions. */
  *finish(): Steps {
    for (const [destination, sources] of this.#legacy) {
      if (!this.#keys.has(configEntryKey('service-intentions', destination)))
        this.#rows.add(configEntriesTable, toEntry([...sources.values()]));
      yield;
    }
  }
}

/** Returns why a write of the entry would be refused. Generated entries and those of the API by id cannot be written as entries at all. */
function findWriteProblem(entry: ConfigEntry): string | undefined {
  if (entry.Kind === 'bound-api-gateway' || objectsOf(entry.Sources).some((source) => source.LegacyID !== undefined)) return undefined;
  try {
    validateExtensions(parseConfigEntry(encodeConfigEntry(entry)));
    return undefined;
  } catch (thrown) {
    return messageOf(thrown)
      .replaceAll(/[\s\p{Cc}]+/gu, ' ')
      .trim();
  }
}

function toEntry(intentions: readonly LegacyIntention[]): ConfigEntry {
  const entry = createIntentionsEntry(intentions[0]?.DestinationName ?? '');
  entry.Sources = intentions.map(toSource);
  try {
    return {
      ...encodeIntentionsEntry(entry, 'legacy'),
      CreateIndex: intentions.reduce((lowest, each) => Math.min(lowest, each.CreateIndex), Number.POSITIVE_INFINITY),
      ModifyIndex: intentions.reduce((highest, each) => Math.max(highest, each.ModifyIndex), 0),
    };
  } catch (cause) {
    throw new Error(`the intentions for ${JSON.stringify(entry.Name)}: ${messageOf(cause)}`, { cause });
  }
}

function toSource(intention: LegacyIntention): ServiceIntentions['Sources'][number] {
  return {
    Name: intention.SourceName,
    Action: intention.Action ?? 'deny',
    Permissions: [],
    Precedence: 0,
    LegacyID: intention.ID,
    Type: intention.SourceType,
    Description: intention.Description,
    LegacyMeta: intention.Meta,
    LegacyCreateTime: intention.CreatedAt,
    LegacyUpdateTime: intention.UpdatedAt,
    Peer: '',
    SamenessGroup: '',
  };
}
