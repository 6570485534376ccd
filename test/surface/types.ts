import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '../support/process.ts';
import { type Declarations, writeDeclarations } from './declarations.ts';
import { ROOT } from './sources.ts';

const PRIVATE_MEMBER = /^ *(?:#private|(?:private|protected) (?!constructor).*);\n/gm;
const CLASS = /^((?:export )?declare (?:abstract )?class (\w+)[^]*?\{\n)([^]*?)^\}/gm;
/** The compiler indents the members of a class by four spaces, and their further lines by more, except for closing brackets. */
const MEMBER_START = /^(?= {4}[^\s})\]>])/m;
const MEMBER_NAME = /^ *(?:(?:static|abstract|private|protected|readonly|get|set) )*([\w#]+|\[[\w.]+\])/;
const RPC_METHOD = /^ {4}'(\w+\.\w+)': (?:Read|Write|Idempotent)<[^]*?;\n(?! {5}| {4}[}\]>])/gm;
const ERROR = /^compare\.ts\((\d+),\d+\): error TS\d+: (.*(?:\n .*)*)/gm;
const MAX_REASON_LENGTH = 200;

/**
 * How a program uses an exported name: it makes a value of the type (`as input`), it gets one (`as output`), it names a member, also an
 * optional one (`by member`), or it uses a function, class or constant (`as value`).
 */
type Use = 'as input' | 'as output' | 'by member' | 'as value';

/** A use of an exported name that compiled with a release and no longer does. */
export interface TypeBreak {
  /** The entry point, the name and the use, such as `@lictor/sdk ApiError as input`. */
  readonly subject: string;
  /** The compiler's innermost reason. */
  readonly reason: string;
}

/** A variant that a union has gained since a release. */
export interface NewVariant {
  readonly packageName: string;
  /** A type alias, or the interface or class that has `member`. */
  readonly type: string;
  readonly member: string | undefined;
  /** A type that only the new variant fits, such as `'denied'` or `{ kind: 'denied' }`. */
  readonly variant: string;
}

interface Statement {
  readonly name: string;
  readonly use: Use;
  /** The statement, in which `Released` and `Today` stand for the entry point of `name`. */
  readonly text: string;
}

interface CompilerError {
  readonly statement: Statement;
  readonly reason: string;
}

/** Has the compiler compare each of `names`, which are entries of `exports.txt`, between a release and today. */
export async function findTypeBreaks(names: readonly string[], released: Declarations, today: Declarations): Promise<TypeBreak[]> {
  // Below the repository's node_modules the declarations find Node's types.
  mkdirSync(join(ROOT, 'node_modules/.cache'), { recursive: true });
  const folder = mkdtempSync(join(ROOT, 'node_modules/.cache/surface-types-'));
  try {
    writeSides(folder, released, withoutNewMembersOfSealedClasses(today, released));
    // The first run tells which names of the release are types, which are values, and how many parameters the types have.
    const probes = names.flatMap((name) => probesOf(name));
    const errorOf = new Map((await compile(folder, probes)).map((error) => [error.statement, error]));
    const statements = probes.flatMap((probe) => statementsOf(probe, errorOf.get(probe)));
    const errors = await compile(folder, statements);
    // What a program passes in can hold only today's instances of a sealed class, so differences of such classes do not count there.
    // The use `as output` compares their members.
    const doubtful = errors.map(({ statement }) => statement).filter(({ use }) => use === 'as input' || use === 'as value');
    writeSides(folder, withOpaqueSealedClasses(released), withOpaqueSealedClasses(today));
    const confirmed = new Set((await compile(folder, doubtful)).map(({ statement }) => statement));
    const breaks = errors.filter(({ statement }) => confirmed.has(statement) || !doubtful.includes(statement));
    return breaks.map(({ statement: { name, use }, reason }) => ({ subject: `${name} ${use}`, reason }));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Takes a new variant out of today's union, so that the rest can be compared. Leaving the union out would hide its other changes. */
export function withoutVariant(today: Declarations, { packageName, type, member, variant }: NewVariant): Declarations {
  const union =
    member === undefined
      ? new RegExp(`^((?:export )?type ${type} = )([^]*?);$(?!\\n[ }])`, 'm')
      : new RegExp(`^((?:export )?(?:interface|declare class) ${type}\\b.*\\n(?: .*\\n)*? {4}(?:readonly )?${member}\\??: )(.*);$`, 'm');
  const [file, text] = [...today].find(([file, text]) => file.startsWith(`${packageName}/`) && union.test(text)) ?? [];
  if (file === undefined || text === undefined) throw new Error(`types.txt: ${packageName} does not declare the union of ${type}`);
  return new Map(today).set(file, text.replace(union, `$1Exclude<$2, ${variant}>;`));
}

/** A new RPC method is no break. The union `RpcMethod` consists of the keys of the contracts, so those that a release lacked are taken out. */
export function withoutNewRpcMethods(today: Declarations, released: Declarations): Declarations {
  const releasedText = [...released].flatMap(([file, text]) => (file.startsWith('@lictor/protocol/') ? text : [])).join();
  return mapTexts(today, (text) =>
    text.replace(RPC_METHOD, (declaration, name: string) => (releasedText.includes(`'${name}': `) ? declaration : '')),
  );
}

function writeSides(folder: string, released: Declarations, today: Declarations): void {
  writeDeclarations(withoutPrivateMembers(released), join(folder, 'released/node_modules'));
  writeDeclarations(withoutPrivateMembers(today), join(folder, 'today/node_modules'));
}

/** A class with private members accepts only its own instances, so the two sides could not be compared with them. */
function withoutPrivateMembers(declarations: Declarations): Declarations {
  return mapTexts(declarations, (text) => text.replace(PRIVATE_MEMBER, '').replaceAll('private constructor', 'constructor'));
}

/** A new member of a sealed class breaks nothing, whether or not it is optional. */
function withoutNewMembersOfSealedClasses(today: Declarations, released: Declarations): Declarations {
  const membersByClass = new Map<string, readonly (string | undefined)[]>();
  for (const text of released.values())
    for (const [, , name = '', body = ''] of text.matchAll(CLASS))
      if (isSealed(body)) membersByClass.set(name, ['constructor', ...(membersByClass.get(name) ?? []), ...body.split('\n').map(nameOf)]);
  return filterMembers(today, (member, name) => membersByClass.get(name)?.includes(nameOf(member)) ?? true);
}

/** Leaves only the constructor and the static members of each sealed class, so that any two of their instances fit each other. */
function withOpaqueSealedClasses(declarations: Declarations): Declarations {
  return filterMembers(declarations, (member, _name, body) => !isSealed(body) || /^ *(?:static |(?:\w+ )?constructor\()/.test(member));
}

function filterMembers(declarations: Declarations, isKept: (member: string, className: string, body: string) => boolean): Declarations {
  return mapTexts(declarations, (text) =>
    text.replace(CLASS, (_whole, head: string, name: string, body: string) => {
      const kept = body.split(MEMBER_START).filter((member) => isKept(member, name, body));
      return `${head}${kept.join('')}}`;
    }),
  );
}

/** A class is sealed if it has private members. A program cannot imitate it, so every instance comes from the installed package. */
function isSealed(body: string): boolean {
  return body.search(PRIVATE_MEMBER) >= 0;
}

function nameOf(member: string): string | undefined {
  return MEMBER_NAME.exec(member)?.[1];
}

function mapTexts(declarations: Declarations, change: (text: string) => string): Declarations {
  return new Map([...declarations].map(([file, text]) => [file, change(text)]));
}

/** Returns two statements, which compile if the name was a type without parameters, and if it was a value. */
function probesOf(name: string): Statement[] {
  const [, exported] = name.split(' ');
  return [
    { name, use: 'as input', text: `(x: Released.${exported}) => x` },
    { name, use: 'as value', text: `(x: typeof Released.${exported}) => x` },
  ];
}

function statementsOf({ name, use }: Statement, probeError: CompilerError | undefined): Statement[] {
  const [, exported] = name.split(' ');
  const arity = Number(/requires (?:between )?(\d+)/.exec(probeError?.reason ?? '')?.[1] ?? 0);
  if (probeError !== undefined && arity === 0) return [];
  if (use === 'as value') return [{ name, use, text: `(x: typeof Today.${exported}): typeof Released.${exported} => x` }];
  const type = arity === 0 ? exported : `${exported}<${Array.from({ length: arity }, () => 'any').join()}>`;
  return [
    { name, use: 'as input', text: `(x: Released.${type}): Today.${type} => x` },
    { name, use: 'as output', text: `(x: Today.${type}): Released.${type} => x` },
    { name, use: 'by member', text: `(x: keyof Released.${type}): keyof Today.${type} => x` },
  ];
}

async function compile(folder: string, statements: readonly Statement[]): Promise<CompilerError[]> {
  const entryPointOf = ({ name }: Statement): string => name.split(' ')[0] ?? '';
  const entryPoints = [...new Set(statements.map(entryPointOf))];
  const imports = entryPoints.map((entryPoint, position) => {
    for (const side of ['released', 'today']) writeFileSync(join(folder, side, `${position}.ts`), `export * from '${entryPoint}';\n`);
    return `import type * as Released${position} from './released/${position}.ts'; import type * as Today${position} from './today/${position}.ts';`;
  });
  const lines = statements.map(
    (statement) => `(${statement.text.replaceAll(/\b(Released|Today)\./g, `$1${entryPoints.indexOf(entryPointOf(statement))}.`)});`,
  );
  writeFileSync(join(folder, 'compare.ts'), [...imports, ...lines].join('\n'));
  const types = ['--types', 'node', '--typeRoots', join(ROOT, 'node_modules/@types')];
  const flags = ['--noEmit', '--strict', '--skipLibCheck', '--target', 'es2024', '--module', 'esnext', '--moduleResolution', 'bundler'];
  const compiler = join(ROOT, 'node_modules/typescript/bin/tsc');
  const args = [compiler, ...flags, '--ignoreConfig', '--allowImportingTsExtensions', ...types, 'compare.ts'];
  const { code, stdout, stderr } = await run(process.execPath, args, { cwd: folder });
  const errors = [...stdout.matchAll(ERROR)];
  // An error outside of the statements means that nothing was compared.
  if (/^(?!compare\.ts\(| |$)/m.test(stdout) || (code !== 0 && errors.length === 0)) throw new Error(stdout + stderr);
  return errors.map(([, line, text = '']) => {
    const statement = statements[Number(line) - 1 - imports.length];
    if (statement === undefined) throw new Error(text);
    const reason = text.split('\n').at(-1)?.trim() ?? '';
    return { statement, reason: reason.replaceAll(/import\("[^"]*"\)\./g, '').slice(0, MAX_REASON_LENGTH) };
  });
}
