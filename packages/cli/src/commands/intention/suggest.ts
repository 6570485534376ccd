import { escapeUnprintable, isObject, printable } from '@lictor/base';
import {
  formatDuration,
  type IntentionSuggestion,
  type IntentionSuggestions,
  isSameName,
  type ObservationPeriod,
  type UnsettledPair,
} from '@lictor/protocol/internal';
import type { LictorClient } from '@lictor/sdk';
import { CommandFailure, defineApiCommand, limitArguments, withErrorPrefix } from '../../framework/command.ts';
import { booleanFlag, stringFlag } from '../../framework/flags.ts';
import { hiddenOf } from '../../framework/hidden.ts';
import { consistencyOf, serverFlags } from '../../framework/http-flags.ts';
import { type Io, print, printError } from '../../framework/io.ts';
import { columnize } from '../../text/columns.ts';
import { addIntention, callerName } from './shared.ts';

const PAIR_COLUMNS = ['Source', 'Destination', 'Calls', 'First seen', 'Last seen'];
/** The servers set these fields of an entry and of its sources. */
const COMPUTED_FIELDS = new Set([
  'Hash',
  'CreateIndex',
  'ModifyIndex',
  'Precedence',
  'Type',
  'LegacyID',
  'LegacyCreateTime',
  'LegacyUpdateTime',
]);

export const command = defineApiCommand({
  usage: `
Usage: {program} intention suggest [options]

  Lists the pairs of services whose calls have passed without an intention of
  their own. A caller that was silent during the observation is missing, and
  one that should not have called is listed, so read the list before you apply
  it.

      $ {program} intention suggest -default-deny
      $ {program} intention suggest -destination db -format hcl
      $ {program} intention suggest -apply

  See docs/reference/audit-mode.md.
`,
  flags: {
    ...serverFlags,
    destination: stringFlag('Consider only the calls to this service.', '', 'service'),
    window: stringFlag('Look back for this long. Default: all that the servers have kept.', '', 'duration'),
    'default-deny': booleanFlag('Consider only the pairs that default deny would break.'),
    apply: booleanFlag('Create an intention that allows each suggested pair.'),
    format: stringFlag(
      'Set the output format: pretty, json, or hcl for the whole config entry of -destination. Default: pretty.',
      'pretty',
    ),
  },
  run: async ({ flags, args, io, client }) => {
    const { destination, format, 'default-deny': isPreview } = flags;
    limitArguments(args, 0);
    if (!['pretty', 'json', 'hcl'].includes(format)) throw new CommandFailure(`Unknown format: ${format}`);
    if (format === 'hcl' && destination === '')
      throw new CommandFailure('-format=hcl requires -destination, because a file has one config entry');
    if (format !== 'pretty' && flags.apply) throw new CommandFailure(`-apply cannot be used with -format=${format}`);
    const { value, meta } = await withErrorPrefix('Error reading the suggestions', () =>
      client().connect.suggestIntentions({ ...consistencyOf(flags), destination, window: flags.window }),
    );
    if (value.Hidden === 'all')
      throw new CommandFailure(
        'The ACL token may see none of these calls. It needs service:read on both services, and intention:read on the destination.',
      );
    const Hidden = value.Hidden ?? hiddenOf(meta);
    const found = {
      ...value,
      ...(Hidden && { Hidden }),
      Suggestions: value.Suggestions.filter((each) => !isPreview || each.BreaksUnderDefaultDeny),
    };
    if (found.Truncated) printError(io, 'WARNING: The observation has reached a limit, so pairs may be missing.');
    if (Hidden !== undefined) printError(io, 'WARNING: Services and intentions that the token may not read are left out.');
    if (format === 'json') print(io, escapeUnprintable(JSON.stringify(found, undefined, 2)));
    else if (format === 'hcl')
      print(io, await withErrorPrefix('Error reading the config entry', () => formatEntry(client(), destination, found)));
    else print(io, formatTables(found, isPreview));
    if (flags.apply) for (const suggestion of found.Suggestions) await apply(client(), suggestion, io);
  },
});

function formatTables({ Suggestions, Unsettled, Denied = [], Unobserved, ...period }: IntentionSuggestions, isPreview: boolean): string {
  const suggested = Suggestions.map((each) => [...pairCells(each), each.PassesBy, each.BreaksUnderDefaultDeny ? 'breaks' : 'passes']);
  const calls = period.Hidden === undefined ? 'the observed calls' : 'the calls that the token may see';
  const nothingToSuggest = `There is no intention to suggest${period.Hidden === undefined ? '' : ` for ${calls}`}.`;
  const none = isPreview && Unsettled.length === 0 ? `Default deny would break none of ${calls}.` : nothingToSuggest;
  return [
    describePeriod(period),
    suggested.length === 0 ? none : columnize([[...PAIR_COLUMNS, 'Passes by', 'Default deny'], ...suggested]),
    ...withReasons('These pairs may break, and need your decision', Unsettled),
    ...withReasons('These calls are denied. Create an intention for each pair that you want', Denied),
    ...(Unobserved.length === 0 ? [] : [`No call was reported for: ${printable(Unobserved.join(', '))}`]),
  ].join('\n\n');
}

function withReasons(title: string, pairs: readonly UnsettledPair[]): string[] {
  const rows = pairs.map((each) => [...pairCells(each), printable(each.Reason)]);
  return rows.length === 0 ? [] : [`${title}:\n${columnize([[...PAIR_COLUMNS, 'Reason'], ...rows])}`];
}

function pairCells({ Source, SourcePeer, Destination, Calls, FirstSeen, LastSeen }: IntentionSuggestion | UnsettledPair): string[] {
  return [callerName(Source, SourcePeer), Destination, String(Calls), FirstSeen, LastSeen].map(printable);
}

function describePeriod({ Since, Until }: ObservationPeriod): string {
  const seconds = Math.round((Date.parse(Until) - Date.parse(Since)) / 1000);
  return `Observed for ${formatDuration(seconds * 1000)}, from ${Since} to ${Until}.`;
}

/**
 * Formats the destination's config entry with the suggestions. It includes the existing sources, because writing an entry replaces them
 * all.
 */
async function formatEntry({ config }: LictorClient, destination: string, found: IntentionSuggestions): Promise<string> {
  const Kind = 'service-intentions';
  const entry = (await config.list(Kind)).value.find(({ Name }) => isSameName(Name, destination));
  const written = (fields: object): object => Object.fromEntries(Object.entries(fields).filter(([key]) => !COMPUTED_FIELDS.has(key)));
  const Sources = [
    ...((entry?.Sources ?? []) as readonly object[]).map(written),
    ...found.Suggestions.map((each) => ({ Name: each.Source, Peer: each.SourcePeer, ...ruleFor(each) })),
  ];
  const notes = found.Unsettled.map((each) => `Not suggested: ${callerName(each.Source, each.SourcePeer)}, because ${each.Reason}.`);
  if (found.Hidden !== undefined) notes.push('Callers that the token may not read are left out.');
  const comments = [describePeriod(found), ...notes].map((line) => `# ${printable(line)}\n`);
  return comments.join('') + escapeUnprintable(formatHcl(written({ Kind, Name: destination, ...entry, Sources })));
}

async function apply(client: LictorClient, suggestion: IntentionSuggestion, io: Io): Promise<void> {
  const { Source, SourcePeer, Destination } = suggestion;
  const intention = { SourceName: Source, DestinationName: Destination, ...ruleFor(suggestion) };
  const text = printable(`${callerName(Source, SourcePeer)} => ${Destination} (allow)`);
  await withErrorPrefix(`Error creating intention ${JSON.stringify(text)}`, () =>
    SourcePeer ? client.connect.upsertIntention({ ...intention, SourcePeer }) : addIntention(client, intention),
  );
  print(io, `Created: ${text}`);
}

function ruleFor({ FirstSeen, LastSeen }: IntentionSuggestion): { readonly Action: 'allow'; readonly Description: string } {
  return { Action: 'allow', Description: `Calls were observed from ${FirstSeen} to ${LastSeen}` };
}

/** Formats JSON data as the attributes of an HCL file. */
function formatHcl(fields: object, indent = ''): string {
  return Object.entries(fields)
    .filter(([, value]) => value !== undefined && value !== null)
    .map(([key, value]) => `${indent}${/^[A-Z]\w*$/.test(key) ? key : quoteHcl(key)} = ${formatHclValue(value, indent)}`)
    .join('\n');
}

function formatHclValue(value: unknown, indent: string): string {
  const inner = `${indent}  `;
  if (Array.isArray(value)) return `[\n${value.map((item) => `${inner}${formatHclValue(item, inner)},\n`).join('')}${indent}]`;
  if (isObject(value)) return `{\n${formatHcl(value, inner)}\n${indent}}`;
  return typeof value === 'string' ? quoteHcl(value) : JSON.stringify(value);
}

/** Quotes a string, and escapes the `$` of `${`, which would begin an interpolation in HCL. */
function quoteHcl(text: string): string {
  return JSON.stringify(text).replaceAll('${', '\\u0024{');
}
