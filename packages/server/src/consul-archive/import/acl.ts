import { type Random, randomUuid } from '@lictor/base';
import { parsePolicy } from '@lictor/mesh/internal';
import { type AclPolicy, type AclToken, GLOBAL_MANAGEMENT_POLICY_ID } from '@lictor/protocol/internal';
import { toRow } from '../../acl/rows.ts';
import { ZERO_TIME } from '../../acl/token-writer.ts';
import { hasUsableSecret } from '../../fsm/commands/acl.ts';
import { aclPoliciesTable, aclTokensTable } from '../../state/tables/acl.ts';
import type { RecordData } from '../read/records.ts';
import type { Notes } from './notes.ts';
import type { ImportedRows } from './rows.ts';

/** The resources of the legacy syntax that have names. Each of its rules for them applies to a prefix. */
const LEGACY_PREFIXES = new Set(['agent', 'event', 'key', 'node', 'query', 'service', 'session']);
const LEGACY_SETTINGS = new Set(['keyring', 'operator']);

/** Carries tokens and policies over with their secrets and hashes. */
export class AclImport {
  readonly #rows: ImportedRows;
  readonly #notes: Notes;
  readonly #random: Random;

  constructor(rows: ImportedRows, notes: Notes, random: Random) {
    this.#rows = rows;
    this.#notes = notes;
    this.#random = random;
  }

  addToken({ Type: type, Rules: rules, ...fields }: RecordData<'ACLToken'>): void {
    // A legacy token has no accessor until Consul's leader has given it one.
    const token = { ...fields, AccessorID: fields.AccessorID || randomUuid(this.#random), CreateTime: fields.CreateTime || ZERO_TIME };
    if (!hasUsableSecret(token)) return this.#notes.add('Tokens without a secret of their own are left out', token.AccessorID);
    this.#rows.add(aclTokensTable, this.#withLegacyPermissions(token, type, rules));
  }

  addPolicy(policy: AclPolicy): void {
    this.#rows.add(aclPoliciesTable, policy);
    try {
      parsePolicy(policy.Rules);
    } catch {
      this.#notes.add('Lictor cannot read the rules of some policies, and refuses their tokens until the rules are corrected', policy.Name);
    }
  }

  /** Gives a legacy token the rights that it had, by a link to a policy. Like Consul, it ignores the old fields once a token has links. */
  #withLegacyPermissions(token: AclToken, type: string, rules: string): AclToken {
    const { Policies, Roles, ServiceIdentities, NodeIdentities, AccessorID } = token;
    if ([Policies, Roles, ServiceIdentities, NodeIdentities].some(({ length }) => length > 0)) return token;
    if (type === 'management') return { ...token, Policies: [{ ID: GLOBAL_MANAGEMENT_POLICY_ID, Name: 'global-management' }] };
    if (rules === '') return token;
    const link = { ID: randomUuid(this.#random), Name: `legacy-${AccessorID}` };
    const content = { Name: link.Name, Description: 'The rules of a legacy token', Rules: translateLegacyRules(rules), Datacenters: [] };
    this.#rows.add(aclPoliciesTable, { ID: link.ID, ...toRow(content) });
    this.#notes.add('The rules of each legacy token become a policy named legacy-ACCESSOR', AccessorID);
    return { ...token, Policies: [link] };
  }
}

function translateLegacyRules(text: string): string {
  const lines = parsePolicy(text).rules.flatMap(({ resource, name, isPrefix, level, intentions }) => {
    if (LEGACY_SETTINGS.has(resource)) return [`${resource} = "${level}"`];
    // The legacy syntax skips what it does not know, so such a rule never granted anything.
    if (isPrefix || !LEGACY_PREFIXES.has(resource)) return [];
    const settings = [`policy = "${level}"`, ...(intentions === undefined ? [] : [`intentions = "${intentions}"`])];
    return [`${resource}_prefix ${JSON.stringify(name)} {`, ...settings.map((setting) => `  ${setting}`), '}'];
  });
  return lines.map((line) => `${line}\n`).join('');
}
