import { isObject } from '@lictor/base';
import { validateServiceMeta } from '@lictor/mesh/internal';
import {
  decode,
  DecodeError,
  type InputDocument,
  InputError,
  type InputPlace,
  joinInputErrors,
  locateFaults,
  parseInput,
  schema,
} from '@lictor/protocol/internal';
import type { TextInput } from './host.ts';

export const PROJECT_FILES: readonly string[] = ['lictor-dev.hcl', 'lictor-dev.json'];

export const EXAMPLE_PROJECT = `program "web" {
  command   = "npm run dev"  # listens on $PORT, and calls $API_URL
  port      = 3000
  protocol  = "http"
  upstreams = ["api"]
}

program "api" {
  command  = "python3 -m http.server $PORT --bind 127.0.0.1"
  protocol = "http"
}`;

const MAX_INSTANCES = 20;
/** A name begins with a letter, because the names of variables begin with it. It has no dot, which the IDs of further instances use. */
const NAME = /^[a-z][\w-]{0,62}$/i;
const NAME_RULE = 'a name begins with a letter, and has at most 63 letters, digits, "-" and "_"';

const programSchema = schema.object({
  command: schema.string(),
  folder: schema.string(),
  env: schema.record(schema.string()),
  service: schema.string(),
  port: schema.port(),
  protocol: schema.optional(schema.oneOf('tcp', 'http', 'http2', 'grpc')),
  upstreams: schema.list(schema.string()),
  instances: schema.optional(schema.integer()),
  meta: schema.record(schema.string()),
  tags: schema.list(schema.string()),
  health: schema.string(),
  native: schema.boolean(),
});
const fileSchema = schema.object({ program: schema.record(programSchema) });

type WrittenProgram = schema.Immutable<schema.Infer<typeof programSchema>>;

/** A program of the project, with its defaults. A `port` of 0 asks for a free one. */
export interface DevProgram extends WrittenProgram {
  readonly name: string;
  readonly instances: number;
  /** Returns the place of the program, or of one of its keys. */
  readonly placeOf: (...path: readonly string[]) => InputPlace;
}

/** Parses the file that names the programs. @throws InputError with all faults of the file */
export function parsePrograms({ name: file, text }: TextInput): readonly DevProgram[] {
  const document = withLabels(parseInput(text, file, file.endsWith('.json') ? 'json' : 'hcl'));
  const programs = Object.entries(decodeFile(document).program).map(
    ([name, written]): DevProgram => ({
      ...written,
      name,
      service: written.service || name,
      instances: written.instances ?? 1,
      placeOf: (...path) => document.placeOf(['program', name, ...path]),
    }),
  );
  const [first, ...others] = programs.flatMap((program, position) => [...faultsOf(program, programs.slice(0, position))]);
  if (first !== undefined) throw joinInputErrors([first, ...others]);
  return programs;
}

/** Returns the start of the names of an upstream's variables: `USER_API` for `user-api`. */
export function variablePrefix(upstream: string): string {
  return upstream.toUpperCase().replaceAll('-', '_');
}

type TextPath = Parameters<InputDocument['placeOf']>[0];
type LabelledDocument = Pick<InputDocument, 'plain' | 'literalOf' | 'placeOf'>;

/** Lets paths name a program by its label alone. In the text, each `program "web" {}` is one block of a list. */
function withLabels(document: InputDocument<Record<string, unknown>>): LabelledDocument {
  const blocks: unknown = document.value.program;
  const inText = (path: TextPath): TextPath => {
    const [top, label] = path;
    if (top !== 'program' || !Array.isArray(blocks)) return path;
    const position = blocks.findIndex((block) => isObject(block) && Object.hasOwn(block, String(label)));
    return position < 0 ? path : [top, position, ...path.slice(1)];
  };
  return {
    plain: document.plain,
    literalOf: (path) => document.literalOf(inText(path)),
    placeOf: (path) => {
      const place = document.placeOf(inText(path));
      return { ...place, key: (place.key ?? '').replace(/^program\[\d+\]/, 'program') };
    },
  };
}

function decodeFile(document: LabelledDocument): schema.Infer<typeof fileSchema> {
  try {
    return decode(fileSchema, document.plain, { source: document, unknownKeys: 'error', weak: true });
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    const lacksLabel = [error, ...error.others].find(
      ({ steps }) => steps.length === 2 && Object.hasOwn(programSchema.fields, steps[1] ?? ''),
    );
    if (lacksLabel !== undefined)
      throw new InputError('a program needs a name, as in program "web" { ... }', document.placeOf(lacksLabel.steps));
    throw joinInputErrors(locateFaults(error, document));
  }
}

function* faultsOf(program: DevProgram, earlier: readonly DevProgram[]): Generator<InputError> {
  const { name, service, port, instances, upstreams } = program;
  const fault = (message: string, ...path: readonly string[]): InputError => new InputError(message, program.placeOf(...path));
  if (!NAME.test(name)) yield fault(NAME_RULE);
  else if (!NAME.test(service)) yield fault(NAME_RULE, 'service');
  if (program.command.trim() === '') yield fault('a command is required');
  if (instances < 1 || instances > MAX_INSTANCES) yield fault(`expected a number from 1 to ${MAX_INSTANCES}`, 'instances');
  if (port !== 0 && instances > 1) yield fault('several instances cannot share one port: leave it out, and each gets a free one', 'port');
  const conflicting = earlier.find((other) => port !== 0 && other.port === port);
  if (conflicting !== undefined) yield fault(`${port} is also the port of ${conflicting.name}`, 'port');
  if (program.health !== '' && !program.health.startsWith('/')) yield fault('expected a path, such as "/health"', 'health');
  if (Object.hasOwn(program.env, 'PORT')) yield fault('set the key "port" instead, so that the sidecar knows it too', 'env', 'PORT');
  const metaProblem = validateServiceMeta('', program.meta);
  if (metaProblem !== undefined) yield fault(metaProblem, 'meta');
  for (const [position, upstream] of upstreams.entries()) {
    const duplicate = upstreams.slice(0, position).find((other) => variablePrefix(other) === variablePrefix(upstream));
    if (!NAME.test(upstream)) yield fault(NAME_RULE, 'upstreams', String(position));
    else if (duplicate !== undefined)
      yield fault(`${duplicate} already has the variable ${variablePrefix(duplicate)}_URL`, 'upstreams', String(position));
  }
  if (!program.native) return;
  const registered = { meta: Object.keys(program.meta), tags: program.tags, health: program.health };
  for (const [key, value] of Object.entries(registered))
    if (value.length > 0) yield fault('a native program registers itself: give this to the option "register" of its server', key);
}
