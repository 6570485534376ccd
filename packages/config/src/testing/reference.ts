import { ALL_OPTIONS, type Option, OPTIONS_BY_KEY } from '../options/index.ts';
import { ROTATIONS } from '../rotation.ts';
import { IMPLIED_OPTIONS } from '../source/index.ts';

/** Formats an option as a row of the table in docs/reference/config.md. */
export function formatReferenceRow(option: Option): string {
  const flag = option.flag === undefined ? '' : `\`-${option.flag}\``;
  return `| \`${option.key}\` | ${flag} | ${TYPE_NAMES[option.type]} | ${formatDefault(option)} | ${formatReload(option)} | ${option.doc}${formatSecrecy(option)}${formatStatus(option)} |`;
}

/** The rows of all options, in the order of the option table. */
export function formatReferenceRows(): string[] {
  return (ALL_OPTIONS as readonly Option[]).map(formatReferenceRow);
}

const TYPE_NAMES: Readonly<Record<Option['type'], string>> = {
  string: 'string',
  bool: 'boolean',
  int: 'integer',
  float: 'number',
  duration: 'duration',
  strings: 'list of strings',
  stringMap: 'map of strings',
  map: 'map',
  maps: 'list of maps',
  service: 'service',
  services: 'list of services',
  check: 'check',
  checks: 'list of checks',
};

function formatDefault(option: Option): string {
  const standard = option.default === undefined ? '' : `\`${JSON.stringify(option.default)}\``;
  return option.dev === undefined ? standard : `${standard} (-dev: \`${JSON.stringify(option.dev)}\`)`.trim();
}

/** An old name is reloaded as its new one is, and an option of `tls.defaults` as those are that inherit from it. */
function formatReload(option: Option): '' | 'credentials' | 'partly' | 'yes' {
  const current = OPTIONS_BY_KEY.get(option.replacedBy ?? '') ?? option;
  if (ROTATIONS.some(({ keys }) => keys.some((key) => key === current.key))) return current.type === 'strings' ? 'credentials' : 'yes';
  const inheriting = ALL_OPTIONS.filter(({ inherits }) => inherits === current.key);
  const implied = ALL_OPTIONS.filter(({ key }) => key === IMPLIED_OPTIONS.get(option.key));
  const acting = [...(inheriting.length > 0 ? inheriting : [current]), ...implied];
  const reloaded = acting.filter(({ reloads }) => reloads !== undefined);
  if (reloaded.length === 0) return '';
  return reloaded.length === acting.length ? 'yes' : 'partly';
}

function formatSecrecy({ isSecret, secretFields }: Option): string {
  if (isSecret) return ' *A [secret](secrets.md).*';
  return secretFields === undefined ? '' : ' *May contain [secrets](secrets.md).*';
}

function formatStatus(option: Option): string {
  switch (option.status) {
    case 'inert':
      return option.whyIgnored === undefined ? ' *No effect yet.*' : ` *Accepted and ignored, because ${option.whyIgnored}.*`;
    case 'enterprise':
      return ' *Accepted and ignored.*';
    case 'deprecated':
      return ` *Use \`${option.replacedBy ?? ''}\`.*`;
    default:
      return '';
  }
}
