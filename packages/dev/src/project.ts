import { isObject } from '@lictor/base';
import { loadConfig, type LoadEnvironment, NOTHING_REQUESTED } from '@lictor/config/internal';
import { checkType, collectChecks } from '@lictor/mesh/internal';
import {
  closestTo,
  CONFIG_ENTRY_KINDS,
  foldKey,
  foldName,
  InputError,
  type InputPlace,
  joinInputErrors,
  parseInput,
  withHint,
} from '@lictor/protocol/internal';
import type { ConfigEntryInput, ServiceRegistration } from '@lictor/sdk';
import type { MeshFileParsers, TextInput } from './host.ts';
import { type DevProgram, parsePrograms, PROJECT_FILES } from './project-file.ts';

/** Every .hcl and .json file in and below this folder is a service definition or a config entry. */
export const MESH_FOLDER = 'mesh';

const SERVICE_KEYS = new Set(['service', 'services']);
/** Matches a text that was meant as a definition or an entry, although it cannot be parsed. */
const LOOKS_LIKE_MESH_FILE = /^(?:[Kk]ind\s*=|services?\s*[={])|^\s*\{\s*"(?:[Kk]ind|services?)"\s*:/m;

export interface LocatedEntry {
  /** `kind/name`, in the form in which names are compared. */
  readonly id: string;
  readonly entry: ConfigEntryInput & { readonly Name: string };
  readonly place: InputPlace;
}

export interface LocatedService {
  readonly registration: ServiceRegistration & { readonly ID: string };
  readonly place: InputPlace;
}

/** What the files of a folder ask for. It has no chosen ports yet. */
export interface DevProject {
  readonly programs: readonly DevProgram[];
  /** The services of definitions, which run by other means. */
  readonly services: readonly LocatedService[];
  /** The entries of files, and the protocols of programs. */
  readonly entries: readonly LocatedEntry[];
  /** The names of the files that have contributed. */
  readonly files: ReadonlySet<string>;
  readonly warnings: readonly string[];
}

/**
 * Reads a project from the texts of its folder. Files of other tools, such as package.json, are left alone.
 * @param known The files of the last good project. A fault in one of them is reported, however little it then looks like a file of the mesh
 * @throws InputError with the faults of all files
 */
export function readProject(texts: readonly TextInput[], parsers: MeshFileParsers, known: ReadonlySet<string> = new Set()): DevProject {
  const [own, second] = texts.filter(({ name }) => PROJECT_FILES.includes(name));
  if (own === undefined) throw new InputError('the file is missing', { file: PROJECT_FILES[0] ?? '' });
  if (second !== undefined) throw new InputError(`there is also ${own.name}: keep one of them`, { file: second.name });
  const faults: InputError[] = [];
  const attempt = <T>(read: () => readonly T[]): readonly T[] => {
    try {
      return read();
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      faults.push(error);
      return [];
    }
  };
  const programs = attempt(() => parsePrograms(own));
  const meshTexts = texts.filter(
    (text) => text !== own && (text.name.startsWith(`${MESH_FOLDER}/`) || known.has(text.name) || isMeshFile(text)),
  );
  const parts = meshTexts.flatMap((text) => attempt(() => [readMeshFile(text, parsers)]));
  const services = parts.flatMap((part) => part.services);
  const written = parts.flatMap((part) => part.entries);
  const ids = [...programs.map(({ name, placeOf }) => ({ id: name, place: placeOf() })), ...services.map(locatedId)];
  faults.push(...findRepeats(written), ...findRepeats(ids));
  const entries = attempt(() => programs.reduce(withProtocol, written));
  const [first, ...others] = faults;
  if (first !== undefined) throw joinInputErrors([first, ...others]);
  const warnings = [...parts.flatMap((part) => part.warnings), ...findUnknownUpstreams({ programs, services, entries })];
  return { programs, services, entries, files: new Set(meshTexts.map(({ name }) => name)), warnings };
}

function isMeshFile(text: TextInput): boolean {
  if (!/\b(?:kind|services?)"?\s*[={:]/i.test(text.text)) return false;
  try {
    const members = new Map(Object.entries(parseInput(text.text, text.name, 'hcl').plain).map(([key, value]) => [foldKey(key), value]));
    const kind = members.get('kind');
    if (typeof kind === 'string') return !members.has('apiversion') && isNearKind(kind);
    const hasName = (block: unknown): boolean => isObject(block) && Object.keys(block).some((key) => foldKey(key) === 'name');
    return [...SERVICE_KEYS].flatMap((key) => members.get(key)).some(hasName);
  } catch {
    return LOOKS_LIKE_MESH_FILE.test(text.text);
  }
}

function isNearKind(kind: string): boolean {
  return CONFIG_ENTRY_KINDS.some((known) => known === kind) || closestTo(kind, CONFIG_ENTRY_KINDS) !== undefined;
}

function readMeshFile(text: TextInput, parsers: MeshFileParsers): Pick<DevProject, 'services' | 'entries' | 'warnings'> {
  const document = parseInput(text.text, text.name, 'hcl');
  const keys = Object.keys(document.plain);
  const serviceKey = keys.find((key) => SERVICE_KEYS.has(key.toLowerCase()));
  const placeOf = (key: string): InputPlace => ({ ...document.placeOf([key]), key: '' });
  if (keys.length === 0) return { services: [], entries: [], warnings: [] };
  if (serviceKey === undefined || keys.some((key) => foldKey(key) === 'kind')) {
    const { name, input } = parsers.parseEntryText(text);
    return { services: [], entries: [locateEntry({ ...input, Name: name }, placeOf('Kind'))], warnings: [] };
  }
  const config = loadConfig({ ...NOTHING_REQUESTED, isDevMode: true, configPaths: [text.name] }, environmentOf(text));
  // An agent that ran the scripts of registrations would do so for every program that reaches its port.
  if (config.services.flatMap(collectChecks).some((check) => ['script', 'docker'].includes(checkType(check) ?? '')))
    throw new InputError('checks that run a program are not supported here: use an HTTP or TCP check', placeOf(serviceKey));
  const services = config.services.map((service) => ({
    registration: { ...parsers.toRegistration(service), ID: service.ID || service.Name },
    place: placeOf(serviceKey),
  }));
  const unused = keys.filter((key) => !SERVICE_KEYS.has(key.toLowerCase()));
  const warnings = unused.map((key) => new InputError('only the services of this file are used', document.placeOf([key])).detail);
  return { services, entries: [], warnings };
}

/** Gives the agent's loader this one text, so that a definition means what it means to an agent. */
function environmentOf({ text }: TextInput): LoadEnvironment {
  return { hostname: 'dev', listInterfaces: () => [], files: { isDirectory: () => false, list: () => [], read: () => text } };
}

function locateEntry(entry: LocatedEntry['entry'], place: InputPlace): LocatedEntry {
  return { id: foldName(`${entry.Kind}/${entry.Name}`), entry, place };
}

function locatedId({ registration, place }: LocatedService): { readonly id: string; readonly place: InputPlace } {
  return { id: registration.ID, place };
}

function findRepeats(items: readonly { readonly id: string; readonly place: InputPlace }[]): InputError[] {
  return items.flatMap((item) => {
    const first = items.find(({ id }) => foldName(id) === foldName(item.id)) ?? item;
    return first === item ? [] : [new InputError(`${item.id} is also in ${first.place.file}:${first.place.line}`, item.place)];
  });
}

/** Adds a program's protocol to the `service-defaults` of its service. @throws InputError when another place names another protocol */
function withProtocol(entries: readonly LocatedEntry[], { service, protocol, placeOf }: DevProgram): readonly LocatedEntry[] {
  if (protocol === undefined) return entries;
  const added = locateEntry({ Kind: 'service-defaults', Name: service, Protocol: protocol }, { ...placeOf('protocol'), key: '' });
  const present = entries.find(({ id }) => id === added.id);
  if (present === undefined) return [...entries, added];
  const other = present.entry.Protocol;
  if (typeof other === 'string' && other !== '' && other !== protocol)
    throw new InputError(`${service} has the protocol ${other} in ${present.place.file}:${present.place.line}`, placeOf('protocol'));
  return entries.map((each) => (each === present ? { ...each, entry: { ...each.entry, Protocol: protocol } } : each));
}

/** An unknown upstream is no fault, because a program or a command can register it later. */
function findUnknownUpstreams({ programs, services, entries }: Pick<DevProject, 'programs' | 'services' | 'entries'>): string[] {
  const names = [
    ...programs.map(({ service }) => service),
    ...services.map(({ registration }) => registration.Name),
    ...entries.map(({ entry }) => entry.Name),
  ].map(foldName);
  return programs.flatMap(({ upstreams, placeOf }) =>
    upstreams.flatMap((upstream, position) => {
      if (names.includes(foldName(upstream))) return [];
      const message = withHint(`the project has no service ${upstream}`, closestTo(upstream, names));
      return [new InputError(message, placeOf('upstreams', String(position))).detail];
    }),
  );
}
