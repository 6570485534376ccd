import { readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { PACKAGE_FOLDERS } from '../support/packages.ts';
import { ROOT } from './sources.ts';

const REEXPORTED = /^export (?:type )?\* from '(.+)';/gm;
const NAMESPACE = /^export (?:type )?\* as (\w+) from /gm;
const LISTED = /^export (?:type )?\{([^}]*)\}/gm;
const DECLARED = /^export (?:declare )?(?:abstract )?(?:async )?(?:function\*?|class|const|let|interface|type|enum) (\w+)/gm;

/** Returns every exported name of the public packages, types included, such as `@lictor/sdk createClient`. */
export function exportEntries(): string[] {
  return PACKAGE_FOLDERS.flatMap((folder) => {
    const manifest = JSON.parse(readFileSync(join(ROOT, 'packages', folder, 'package.json'), 'utf8')) as {
      readonly name: string;
      readonly private?: boolean;
      readonly exports: Readonly<Record<string, { readonly 'lictor-source': string }>>;
    };
    // These packages are installed with the others, but are wholly internal.
    if (manifest.private === true || ['base', 'cloud', 'dev', 'kubernetes', 'migrate', 'telemetry'].includes(folder)) return [];
    // A pattern stands for files that are no modules.
    const modules = Object.entries(manifest.exports).filter(([entry]) => !entry.includes('*'));
    return modules.flatMap(([entry, { 'lictor-source': source }]) =>
      [...exportsOf(resolve(ROOT, 'packages', folder, source))].sort().map((name) => `${manifest.name}${entry.slice(1)} ${name}`),
    );
  });
}

function exportsOf(file: string): Set<string> {
  const source = readFileSync(file, 'utf8');
  const listed = [...source.matchAll(LISTED)].flatMap(([, names = '']) => names.replace(/\/\/.*|\/\*.*?\*\//g, '').split(','));
  return new Set([
    ...[...source.matchAll(REEXPORTED)].flatMap(([, path = '']) => [...exportsOf(resolve(dirname(file), path))]),
    ...[...source.matchAll(NAMESPACE), ...source.matchAll(DECLARED)].map(([, name = '']) => name),
    ...listed.map((name) => /(\w+)\s*$/.exec(name)?.[1] ?? '').filter((name) => name !== ''),
  ]);
}
