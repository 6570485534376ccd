import { type DescField, type DescFile, type DescMessage, ScalarType, toBinary } from '@bufbuild/protobuf';
import { nestedTypes } from '@bufbuild/protobuf/reflect';
import { FileDescriptorProtoSchema, isWrapperDesc } from '@bufbuild/protobuf/wkt';

/** The messages whose JSON is not an object of their fields. */
const SPECIAL: Readonly<Record<string, string>> = {
  'google.protobuf.Any': 'TypedMessage',
  'google.protobuf.Duration': '`${number}s`',
  'google.protobuf.FieldMask': 'string',
  'google.protobuf.ListValue': 'readonly unknown[]',
  'google.protobuf.Struct': 'Readonly<Record<string, unknown>>',
  'google.protobuf.Timestamp': 'string',
  'google.protobuf.Value': 'unknown',
};

/** Files that only define options. */
const ANNOTATIONS = /annotations|^validate\/|^google\/protobuf\/(descriptor|go_features)|^google\/api\/http$/;

/** One type for the JSON form of each message, with the field names of the .proto files, which Envoy's documentation uses too. */
export function printTypes(files: readonly DescFile[]): string {
  const messages = withoutAnnotations(files).flatMap(messagesOf);
  const lines = messages.map(
    ({ typeName, fields }) => `  '${typeName}': Fields<{ ${fields.map((field) => `${field.name}: ${typeOf(field)}`).join('; ')} }>;`,
  );
  return `export type TypedMessage = { readonly '@type': string; readonly [field: string]: unknown };
type Fields<T> = { readonly [K in keyof T]?: T[K] | undefined };
export interface Messages {\n${lines.join('\n')}\n}\n`;
}

/** Each file's package, top-level names and descriptor, so that a process decodes only the files that it uses. */
export function printDescriptors(files: readonly DescFile[]): string {
  const lines = withoutAnnotations(files).map((file) => {
    const imports = messagesOf(file).flatMap(({ fields }) => fields.flatMap((field) => (field.message ?? field.enum)?.file ?? []));
    const calls = file.services.flatMap(({ methods }) => methods).flatMap(({ input, output }) => [input.file, output.file]);
    const dependency = [...new Set([...imports, ...calls])].filter((other) => other !== file).map(({ proto }) => proto.name);
    const proto = { ...file.proto, dependency, publicDependency: [], extension: [], options: undefined };
    const bytes = Buffer.from(toBinary(FileDescriptorProtoSchema, proto, { writeUnknownFields: false }));
    const names = [...file.messages, ...file.services].map(({ name }) => name);
    return `  '${proto.name}': ['${proto.package}', '${names.join(' ')}', '${bytes.toString('base64')}'],`;
  });
  return `export const PROTO_FILES: Readonly<Record<string, readonly [packageName: string, names: string, base64: string]>> = {\n${lines.join('\n')}\n};\n`;
}

function withoutAnnotations(files: readonly DescFile[]): readonly DescFile[] {
  return files.filter(({ name }) => !ANNOTATIONS.test(name)).sort((a, b) => (a.name < b.name ? -1 : 1));
}

function messagesOf(file: DescFile): DescMessage[] {
  return [...nestedTypes(file)].filter((type) => type.kind === 'message');
}

function typeOf(field: DescField): string {
  if (field.fieldKind === 'list') return `ReadonlyArray<${itemTypeOf(field)}>`;
  return field.fieldKind === 'map' ? `Readonly<Record<string, ${itemTypeOf(field)}>>` : itemTypeOf(field);
}

function itemTypeOf({ message, enum: choices, scalar }: DescField): string {
  if (choices !== undefined) return choices.values.map(({ name }) => `'${name}'`).join(' | ');
  if (message !== undefined) {
    const { typeName } = message;
    return isWrapperDesc(message) ? itemTypeOf(message.fields[0]) : (SPECIAL[typeName] ?? `Messages['${typeName}']`);
  }
  if (scalar === ScalarType.BOOL) return 'boolean';
  if (scalar === ScalarType.STRING || scalar === ScalarType.BYTES) return 'string';
  return ScalarType[scalar].endsWith('64') ? 'number | string' : 'number';
}
