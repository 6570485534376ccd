import {
  createFileRegistry,
  createRegistry,
  type DescFile,
  type DescMessage,
  type DescService,
  fromBinary,
  type Registry,
} from '@bufbuild/protobuf';
import { nestedTypes } from '@bufbuild/protobuf/reflect';
import { FileDescriptorProtoSchema } from '@bufbuild/protobuf/wkt';
import { PROTO_FILES } from './generated/descriptors.ts';

const files = new Map<string, DescFile>();
const types = new Map<string, DescMessage | DescService>();
let pathsByName: ReadonlyMap<string, string> | undefined;

/** Finds the types that `Any` fields name. A file is decoded when its first type is needed, because a proxy uses few of them. */
export const protoRegistry: Registry = Object.assign(createRegistry(), {
  getMessage: (name: string) => {
    const type = findProtoType(name);
    return type?.kind === 'message' ? type : undefined;
  },
});

/** The message or service with this full name. */
export function findProtoType(name: string): DescMessage | DescService | undefined {
  if (!types.has(name)) findProtoFile(protoPathOf(name));
  return types.get(name);
}

/** The file with this path, such as `pbdns/dns.proto`. */
function findProtoFile(path: string): DescFile | undefined {
  Array.from(loadFile(path));
  return files.get(path);
}

/** Decodes the files that a type needs, one in each step. All those of a listener would block the event loop for tens of milliseconds. */
export function* loadProtoType(name: string): Generator<void, void> {
  if (!types.has(name)) yield* loadFile(protoPathOf(name));
}

function* loadFile(path: string): Generator<void, void> {
  if (files.has(path) || !Object.hasOwn(PROTO_FILES, path)) return;
  const [, , base64] = PROTO_FILES[path]!;
  const proto = fromBinary(FileDescriptorProtoSchema, Buffer.from(base64, 'base64'));
  yield;
  for (const dependency of proto.dependency) yield* loadFile(dependency);
  // Another caller may have loaded it between two steps.
  if (files.has(path)) return;
  const file = createFileRegistry(proto, (dependency) => files.get(dependency)).getFile(path)!;
  files.set(path, file);
  for (const type of nestedTypes(file)) if (type.kind === 'message' || type.kind === 'service') types.set(type.typeName, type);
  yield;
}

/** A file's `FileDescriptorProto` in base64. */
export function describeProtoFile(path: string): string | undefined {
  return Object.hasOwn(PROTO_FILES, path) ? PROTO_FILES[path]?.[2] : undefined;
}

/** The file that defines a type, a service or one of their members; empty for an unknown name. */
export function protoPathOf(name: string): string {
  pathsByName ??= new Map(
    Object.entries(PROTO_FILES).flatMap(([path, [packageName, names]]) => names.split(' ').map((own) => [`${packageName}.${own}`, path])),
  );
  // Packages are in lower case, so the first capital begins the name of the top-level type.
  return pathsByName.get(/^[^A-Z]*\w+/.exec(name)?.[0] ?? '') ?? '';
}
