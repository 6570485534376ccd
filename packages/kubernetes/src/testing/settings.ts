import { readFileSync } from 'node:fs';
import { isObject } from '@lictor/base';
import { decode } from '@lictor/protocol/internal';
import { parse } from 'yaml';
import { type Settings, settingsSchema } from '../common/settings.ts';

const VALUES: unknown = parse(readFileSync(new URL('../../../../deploy/helm/lictor/values.yaml', import.meta.url), 'utf8'));
const RELEASE = { name: 'lictor', namespace: 'lictor', helmName: 'lictor' };

/** Returns the settings of a release `lictor` in the namespace `lictor`, with the chart's defaults and the given values. */
export function settingsWith(values: object = {}): Settings {
  return decode(settingsSchema, merge(merge(VALUES, { release: RELEASE }), values));
}

/** Merges as Helm does: maps by their keys, and everything else as a whole. */
function merge(base: unknown, over: unknown): unknown {
  if (!isObject(base) || !isObject(over) || Array.isArray(over)) return over;
  return { ...base, ...Object.fromEntries(Object.entries(over).map(([key, value]) => [key, merge(base[key], value)])) };
}
