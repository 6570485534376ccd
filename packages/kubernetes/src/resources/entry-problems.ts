import { configEntryTypeOf, type FieldPath, type FieldProblem } from '@lictor/mesh/internal';
import { type ConfigEntryKind, type schema, WILDCARD } from '@lictor/protocol/internal';
import { camelCase } from './open-api.ts';

type Fields = Readonly<Record<string, unknown>>;

/** Describes the problems of an entry, each with its field, and with all fields spelled as in the resource. */
export function locateProblems(kind: ConfigEntryKind, entry: Fields, problems: readonly FieldProblem[]): string[] {
  const type = configEntryTypeOf(kind);
  const names = new Set(fieldNamesOf(type));
  return problems.map(({ path, message, detail = message }) => {
    const written = kind === 'service-intentions' ? intentionsPathOf(entry, path) : path;
    return `spec${formatPath(type, written)}: ${respell(detail.trim(), names)}`;
  });
}

/** Intentions have their name in `destination`. Their sources are checked in the order of precedence, in which the wildcards come last. */
function intentionsPathOf({ Sources }: Fields, path: FieldPath): FieldPath {
  const [field, position] = path;
  if (field === 'Name') return ['Destination', 'Name'];
  if (!Array.isArray(Sources) || field !== 'Sources' || typeof position !== 'number') return path;
  const written = (Sources as readonly (Fields | null)[]).map((source, at) => ({ at, rank: Number(source?.['Name'] === WILDCARD) }));
  return path.with(1, written.toSorted((a, b) => a.rank - b.rank)[position]?.at ?? position);
}

/** Converts `['Subsets', 'v1', 'Filter']` to `.subsets[v1].filter`. Only the type tells the key of a map from the name of a field. */
function formatPath(type: schema.SchemaType | undefined, [step, ...rest]: FieldPath): string {
  if (step === undefined) return '';
  if (type?.kind === 'list' || type?.kind === 'record') return `[${step}]${formatPath(type.item, rest)}`;
  return `.${camelCase(String(step))}${formatPath(type?.kind === 'object' ? type.fields[step]?.type : undefined, rest)}`;
}

/** Spells the names of fields in camel case. Text in quotation marks is the user's, and stays. */
function respell(message: string, names: ReadonlySet<string>): string {
  return message.replaceAll(/"(?:[^"\\]|\\.)*"|\b[A-Z]\w*/g, (word) => (names.has(word) && /[a-z]/.test(word) ? camelCase(word) : word));
}

function fieldNamesOf(type: schema.SchemaType): string[] {
  if (type.kind === 'list' || type.kind === 'record') return fieldNamesOf(type.item);
  return type.kind === 'object' ? Object.entries(type.fields).flatMap(([name, field]) => [name, ...fieldNamesOf(field.type)]) : [];
}
