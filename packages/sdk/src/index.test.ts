import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';

/** The head of a public method or an exported function, up to its body. */
const SIGNATURE =
  /^(?: {2}(?!constructor|static|if|for|while|switch|return)(?:async |get )?\*?|export (?:async )?function\*? )[a-z]\w*[<(][^]*?\{$/gm;
/** A name in upper camel case that is neither a field nor a member of a namespace. */
const TYPE_NAME = /(?<![.'\w])[A-Z][a-z]\w*\b(?!\??:)/g;
/** The types of the language and of Node, and helpers that derive one type from another. */
const GENERAL = /^(?:Async\w+|Error|Omit|Partial|Pick|Promise|Readable|Readonly|Record|Sparse|Uint8Array|AbortSignal)$/;
/** Only Lictor's own proxies make the calls with these types, which may change in any release. */
const OF_PROXIES = /^(?:ProxyReport|ProxySnapshot\w*|ReportDelivery|TrafficReport)$/;

const read = (file: string): string => readFileSync(join(import.meta.dirname, file), 'utf8');

it.each([
  ['index.ts', ['endpoints/*.ts', 'locks/{lock,semaphore}.ts']],
  ['connect/index.ts', ['connect/mesh.ts']],
])('%s exports every type that a call takes or returns', (entry, patterns) => {
  const exported = new Set(read(entry).match(/\w+/g));
  const files = globSync(patterns, { cwd: import.meta.dirname }).filter((file) => !file.endsWith('.test.ts'));
  const used = files.flatMap((file) => {
    const source = read(file);
    const typeParameters = [...source.matchAll(/^export class \w+<(.*)>/gm)].flatMap(([, list = '']) => list.match(/\w+/g) ?? []);
    const names = (source.match(SIGNATURE) ?? []).flatMap((signature) => signature.match(TYPE_NAME) ?? []);
    return names.filter((name) => !typeParameters.includes(name));
  });
  expect(used.length).toBeGreaterThan(10);
  expect([...new Set(used)].filter((name) => !exported.has(name) && !GENERAL.test(name) && !OF_PROXIES.test(name))).toEqual([]);
});
