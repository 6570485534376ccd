import type { ComponentChildren } from 'preact';
import { type NamedLink, Page } from '../../components/page.tsx';
import { formatCount } from '../../text/format.ts';
import { baseName, entryLink, folderLink, foldersAbove, useKeys } from './keys.ts';

/** Each open folder is one watched path, and the number of paths in a stream is limited. */
const MAX_OPEN_FOLDERS = 12;
const MAX_ENTRIES = 100;

/** A page about a key or folder, beside the tree that is open down to it. */
export function TreePage({ name, actions, children }: { name: string; actions: ComponentChildren; children: ComponentChildren }) {
  const parents = foldersAbove(name).map(
    (folder): NamedLink => [folder === '' ? 'Key/Value' : baseName(folder).slice(0, -1) || '/', folderLink(folder)],
  );
  return (
    <Page title={baseName(name) || 'Key/Value'} parents={parents} actions={actions}>
      <div class="with-tree">
        <nav class="card tree" aria-label="Tree of keys">
          <Branch folder="" current={name} />
        </nav>
        <div class="stack">{children}</div>
      </div>
    </Page>
  );
}

function Branch({ folder, current }: { folder: string; current: string }) {
  const names = useKeys(folder).value?.filter((name) => name !== folder) ?? [];
  const isOpen = (name: string): boolean => name.endsWith('/') && current.startsWith(name) && foldersAbove(name).length <= MAX_OPEN_FOLDERS;
  const shown = names.filter((name, position) => position < MAX_ENTRIES || name === current || isOpen(name));
  return (
    <ul>
      {shown.map((name) => (
        <li key={name}>
          <a href={entryLink(name)} aria-current={name === current && 'page'}>
            {baseName(name)}
          </a>
          {isOpen(name) && <Branch folder={name} current={current} />}
        </li>
      ))}
      {shown.length < names.length && (
        <li>
          <a href={folderLink(folder)}>and {formatCount(names.length - shown.length)} more</a>
        </li>
      )}
    </ul>
  );
}
