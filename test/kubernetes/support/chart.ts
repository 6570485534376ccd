import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../support/process.ts';

export const CHART = join(ROOT, 'deploy/helm/lictor');
const SOURCES = join(ROOT, 'packages/kubernetes/src');

export interface Rule {
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly verbs: readonly string[];
}

export type Permissions = Readonly<Record<'cluster' | 'namespace', readonly Rule[]>>;

/** Returns what the parts need: `FOLDER_PERMISSIONS` by the name of its folder, and for example `PEERING_PERMISSIONS` as `FOLDER.peering`. */
export async function permissionsOfParts(): Promise<Record<string, Permissions>> {
  const parts: Record<string, Permissions> = {};
  for (const folder of readdirSync(SOURCES).toSorted()) {
    const file = join(SOURCES, folder, 'permissions.ts');
    if (!existsSync(file)) continue;
    for (const [name, permissions] of Object.entries((await import(file)) as Record<string, Permissions>)) {
      if (!name.endsWith('PERMISSIONS')) continue;
      const feature = name.replace(/_PERMISSIONS$/, '').toLowerCase();
      parts[feature === folder ? folder : `${folder}.${feature}`] = permissions;
    }
  }
  return parts;
}
