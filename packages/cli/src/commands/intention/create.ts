import { type InputDocument, InputError, intentionRequest, parseInput, schema } from '@lictor/protocol/internal';
import type { IntentionInput, LictorClient } from '@lictor/sdk';
import { CommandFailure, defineApiCommand, withErrorPrefix } from '../../framework/command.ts';
import { loadTextFile } from '../../framework/data-source.ts';
import { decodeInput } from '../../framework/decode-input.ts';
import { booleanFlag, mapFlag } from '../../framework/flags.ts';
import { serverFlags, tenancyFlags } from '../../framework/http-flags.ts';
import { type Io, print } from '../../framework/io.ts';
import { addIntention, destinationOf, formatIntention, parseTarget, sourceOf } from './shared.ts';

/**
 * The schema of an intention in a file. Fields that the agent computes are accepted, so that its answers can be written back, but they are
 * not sent.
 */
const intentionFile = schema.object({
  ...intentionRequest.fields,
  CreatedAt: schema.string(),
  UpdatedAt: schema.string(),
  Hash: schema.unknown(),
  CreateIndex: schema.integer(),
  ModifyIndex: schema.integer(),
});
const SENT_FIELDS = ['ID', 'Description', 'SourceNS', 'SourcePeer', 'DestinationNS', 'SourceType', 'Action', 'Audit', 'Meta'] as const;
const L7_REFUSAL = 'an intention with Permissions cannot be created by this command';

export const command = defineApiCommand({
  usage: `
Usage: {program} intention create [options] SRC DST
Usage: {program} intention create [options] -file FILE...

  Creates an intention that allows SRC to connect to DST, or denies it with
  -deny. The command fails if such an intention exists, unless -replace is
  given.

      $ {program} intention create web db
      $ {program} intention create -deny -replace '*' db
      $ {program} intention create -deny -audit '*' '*'
      $ {program} intention create -file one.json two.json
`,
  flags: {
    ...serverFlags,
    ...tenancyFlags,
    allow: booleanFlag('Allow the connections. This is the default.'),
    deny: booleanFlag('Deny the connections.'),
    audit: booleanFlag('With -deny, report the connections that the intention would deny, and do not enforce it.'),
    file: booleanFlag('Read the intentions from JSON files, one from each.'),
    replace: booleanFlag('Replace an existing intention with the same source and destination.'),
    meta: mapFlag('Store this metadata with the intention. May be given more than once.'),
  },
  refusesLateFlags: true,
  run: async ({ flags, args, io, client }) => {
    if (flags.allow && flags.deny) throw new CommandFailure('Only one of -allow or -deny may be specified.');
    if (flags.audit && (!flags.deny || flags.file)) throw new CommandFailure('-audit requires -deny, and cannot be used with -file.');
    const rule = { Action: flags.deny ? 'deny' : 'allow', ...(flags.audit && { Audit: true }) };
    const intentions = await withErrorPrefix('Error', () => (flags.file ? fromFiles(args, io) : fromArguments(args, rule, flags.meta)));
    const connected = client();
    for (const intention of intentions) {
      if (flags.replace && (await replace(connected, intention))) continue;
      const text = formatIntention(intention);
      await withErrorPrefix(`Error creating intention ${JSON.stringify(text)}`, () => addIntention(connected, intention));
      print(io, `Created: ${text}`);
    }
  },
});

/** Replaces an existing intention. @returns false without one; Consul prints nothing when it replaces one, and scripts depend on that */
async function replace({ connect }: LictorClient, intention: IntentionInput): Promise<boolean> {
  const [source, destination] = [sourceOf(intention), destinationOf(intention)];
  const names = `source ${JSON.stringify(source)} and destination ${JSON.stringify(destination)}`;
  const { value: existing } = await withErrorPrefix(`Error looking up intention for replacement with ${names}`, () =>
    connect.intentionExact(source, destination),
  );
  if (existing === undefined) return false;
  await withErrorPrefix(`Error replacing intention with ${names}`, () =>
    // An intention without an ID comes from a config entry, and only the exact endpoint can change it.
    existing.ID ? connect.updateIntention(existing.ID, { ...intention, ID: existing.ID }) : connect.upsertIntention(intention),
  );
  return true;
}

async function fromArguments(
  args: readonly string[],
  rule: Pick<IntentionInput, 'Action' | 'Audit'>,
  meta: Readonly<Record<string, string>>,
): Promise<readonly IntentionInput[]> {
  const [source, destination] = args;
  if (source === undefined || destination === undefined || args.length !== 2)
    throw new Error('Must specify two arguments: source and destination');
  const from = await withErrorPrefix('Invalid intention source', async () => parseTarget(source));
  const to = await withErrorPrefix('Invalid intention destination', async () => parseTarget(destination));
  return [
    {
      ...(from.namespace === '' ? {} : { SourceNS: from.namespace }),
      SourceName: from.name,
      ...(to.namespace === '' ? {} : { DestinationNS: to.namespace }),
      DestinationName: to.name,
      SourceType: 'consul',
      ...rule,
      ...(Object.keys(meta).length === 0 ? {} : { Meta: meta }),
    },
  ];
}

async function fromFiles(paths: readonly string[], io: Io): Promise<readonly IntentionInput[]> {
  const intentions: IntentionInput[] = [];
  for (const path of paths) {
    const { text, name } = await loadTextFile(path, io);
    const document = parseInput(text, name, 'json');
    intentions.push(checkIntention(decodeInput(intentionFile, document, io), document));
  }
  return intentions;
}

function checkIntention(intention: schema.Infer<typeof intentionFile>, document: InputDocument): IntentionInput {
  const refuse = (key: string, reason: string): InputError => new InputError(reason, document.placeOf([key]));
  const { Action, Permissions, SourceName, DestinationName } = intention;
  if (Permissions.length > 0) throw refuse('Permissions', `${L7_REFUSAL}; use 'consul config write' instead`);
  if (SourceName === '') throw refuse('SourceName', 'SourceName is missing');
  if (DestinationName === '') throw refuse('DestinationName', 'DestinationName is missing');
  if (Action !== 'allow' && Action !== 'deny') throw refuse('Action', 'Action must be "allow" or "deny"');
  const sent = SENT_FIELDS.map((field) => [field, intention[field]] as const).filter(([, value]) => isSet(value));
  return { ...Object.fromEntries(sent), SourceName, DestinationName };
}

function isSet(value: unknown): boolean {
  return value !== undefined && value !== '' && !(typeof value === 'object' && value !== null && Object.keys(value).length === 0);
}
