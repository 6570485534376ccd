import { isIP } from 'node:net';
import { isObject } from '@lictor/base';
import type { Container, Parser, PodDraft } from './annotation-reader.ts';

const MAX_PORT = 65_535;
const MAX_QUOTED_LENGTH = 100;

/** The spellings of Go's `strconv.ParseBool`, which consul-k8s accepts. The selectors of the chart's webhooks list the same ones. */
export const TRUE_WORDS: readonly string[] = ['true', 'True', 'TRUE', 't', 'T', '1'];
export const FALSE_WORDS: readonly string[] = ['false', 'False', 'FALSE', 'f', 'F', '0'];

export function invalid(text: string, expected: string): Error {
  return new Error(`${JSON.stringify(text.slice(0, MAX_QUOTED_LENGTH))} is not ${expected}`);
}

export function anyText(text: string): string {
  return text;
}

export function flag(text: string): boolean {
  if (!TRUE_WORDS.includes(text) && !FALSE_WORDS.includes(text)) throw invalid(text, 'true or false');
  return TRUE_WORDS.includes(text);
}

export function oneOf<const Word extends string>(...words: readonly Word[]): Parser<Word> {
  return (text) => {
    const word = words.find((known) => known === text);
    if (word === undefined) throw invalid(text, words.join(' or '));
    return word;
  };
}

export function matching(pattern: RegExp, expected: string): Parser<string> {
  return (text) => {
    if (!pattern.test(text)) throw invalid(text, expected);
    return text;
  };
}

export function integer(min: number, max = 2 ** 31 - 1): Parser<number> {
  return (text) => {
    if (!isInRange(text, min, max)) throw invalid(text, `a whole number from ${min} to ${max}`);
    return Number(text);
  };
}

/** Returns the containers that run as long as the pod: the ordinary ones, and the native sidecars. */
export function runningContainers({ spec }: PodDraft): Container[] {
  return [...(spec?.containers ?? []), ...(spec?.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === 'Always')];
}

/** Reads a number, or the name of a port of the pod's containers. */
export function portOf(pod: PodDraft, min = 1): Parser<number> {
  const ports = runningContainers(pod).flatMap((container) => container.ports ?? []);
  return (text) => {
    const port = String(ports.find(({ name }) => name === text)?.containerPort ?? text);
    if (!isInRange(port, min, MAX_PORT)) throw invalid(text, `a port from ${min} to ${MAX_PORT}, by its number or its name in a container`);
    return Number(port);
  };
}

/** Reads what `portOf` reads, or a range such as `8000:8010`. */
export function portRangeOf(pod: PodDraft): Parser<string> {
  const port = portOf(pod);
  return (text) => {
    const [, first, last] = /^(\d+)[:-](\d+)$/.exec(text) ?? [];
    if (first === undefined || last === undefined) return String(port(text));
    if (port(first) > port(last)) throw invalid(text, 'a range from a lower port to a higher one');
    return `${port(first)}:${port(last)}`;
  };
}

export function network(text: string): string {
  const [, address = '', length = '0'] = /^([\da-f.:]+)(?:\/(0|[1-9]\d*))?$/i.exec(text) ?? [];
  if (isIP(address) === 0 || Number(length) > (isIP(address) === 4 ? 32 : 128)) throw invalid(text, 'an IP address or a CIDR');
  return text;
}

export const quantity = matching(/^\+?(?:\d+(?:\.\d*)?|\.\d+)(?:[KMGTPE]i|[numkMGTPE]|[eE][+-]?\d+)?$/, 'a quantity such as 100m or 64Mi');

export const urlPath = matching(/^\/\S*$/, 'a path that begins with /');

/** Reads items between commas. `\,` is a comma inside of an item. */
export function listOf<T>(item: Parser<T>): Parser<T[]> {
  return (text) =>
    text
      .split(/(?<!\\),/)
      .map((part) => part.replaceAll('\\,', ',').trim())
      .filter((part) => part !== '')
      .map((part) => item(part));
}

export function jsonObject(text: string): Record<string, unknown> {
  const value: unknown = JSON.parse(text);
  if (!isObject(value)) throw invalid(text, 'a JSON object');
  return value;
}

/** Reads volumes or their mounts. The API server validates their other fields when they are in the pod. */
export function namedObjects<T extends { readonly name: string }>(text: string): T[] {
  const value: unknown = JSON.parse(text);
  const isNamed = (item: unknown): item is T => isObject(item) && typeof item['name'] === 'string';
  if (!Array.isArray(value) || !value.every(isNamed)) throw invalid(text, 'a JSON list of objects that each have a name');
  return value;
}

/** Splits a command line as a shell does, with quotes and backslashes but without any expansion. */
export function shellWords(text: string): string[] {
  const word = /(?:[^\s"'\\]|\\.|"(?:[^"\\]|\\.)*"|'[^']*')+/gs;
  const unescaped = (part: string): string => part.replaceAll(/\\(.)/gs, '$1');
  const unquoted = (part: string): string => (part[0] === "'" ? part.slice(1, -1) : unescaped(part[0] === '"' ? part.slice(1, -1) : part));
  if (text.replaceAll(word, '').trim() !== '') throw invalid(text, 'a command line in which every quote is closed');
  return (text.match(word) ?? []).map((found) => found.replaceAll(/\\.|"(?:[^"\\]|\\.)*"|'[^']*'/gs, unquoted));
}

function isInRange(text: string, min: number, max: number): boolean {
  return /^\d+$/.test(text) && Number(text) >= min && Number(text) <= max;
}
