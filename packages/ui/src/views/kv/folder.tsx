import { FolderOpen } from 'lucide';
import { useState } from 'preact/hooks';
import { navigate, parameter, setParameters } from '../../api/location.ts';
import { lictor } from '../../api/request.ts';
import { Action } from '../../components/confirm.tsx';
import { Empty } from '../../components/empty.tsx';
import { Checkbox, TextField } from '../../components/fields.tsx';
import { Loaded } from '../../components/loaded.tsx';
import { type Column, type Filter, Table } from '../../components/table.tsx';
import { TextEditor } from '../../components/text-editor.tsx';
import { plural } from '../../text/format.ts';
import { deleteFolder, entryLink, folderLink, foldersAbove, keyLink, putKey, useKeys } from './keys.ts';
import { TreePage } from './tree.tsx';

const FILTERS: readonly Filter<string>[] = [
  {
    name: 'kind',
    label: 'Kind',
    options: { folder: 'Folders', key: 'Keys' },
    matches: (name, kind) => kind === (name.endsWith('/') ? 'folder' : 'key'),
  },
];

export function FolderPage({ folder }: { folder: string }) {
  const isDeep = parameter('subfolders') !== '';
  const [newKey, setNewKey] = useState(parameter('create') ? folder : undefined);
  const answer = useKeys(folder, isDeep);
  const isTaken = newKey !== undefined && !newKey.endsWith('/') && answer.value?.includes(newKey) === true;
  const relative = (name: string): string => name.slice(folder.length) || "(the folder's own value)";
  const columns: readonly Column<string>[] = [
    { name: 'Name', value: relative, cell: (name) => <a href={name === folder ? keyLink(name) : entryLink(name)}>{relative(name)}</a> },
  ];
  // The command takes no key that begins with a slash.
  const example = folder.startsWith('/') ? undefined : lictor('kv put', {}, `${folder}config/color`, 'blue');
  const empty = (
    <Empty title="No keys" icon={FolderOpen} command={example}>
      Keys hold settings that programs read and watch. Choose "Create key", or write one from a terminal.
    </Empty>
  );
  const actions = (
    <>
      <button type="button" onClick={() => setNewKey(folder)}>
        Create key
      </button>
      {folder !== '' && (
        <Action
          needs={['key', folder]}
          verb="Delete folder"
          title={`Delete ${folder}`}
          isDangerous
          effect={<KeyCount folder={folder} />}
          {...deleteFolder(folder)}
          onDone={() => navigate(folderLink(foldersAbove(folder).at(-1) ?? ''))}
        />
      )}
    </>
  );
  return (
    <TreePage name={folder} actions={actions}>
      {newKey === undefined ? (
        <>
          <Checkbox
            label="Include all subfolders"
            value={isDeep}
            onChange={(isOn) => setParameters({ subfolders: isOn ? 'all' : '', page: '' })}
          />
          <Loaded answer={answer} what="keys">
            {(names) => <Table what="keys" rows={names} columns={columns} id={(name) => name} filters={FILTERS} empty={empty} hasSearch />}
          </Loaded>
        </>
      ) : (
        <TextEditor
          label="Value"
          title={`Create ${newKey}`}
          needs={['key', newKey]}
          name={newKey}
          stored={{ text: '', index: 0 }}
          write={(text, index) => putKey(newKey, text, index)}
          onSaved={() => navigate(keyLink(newKey))}
          onCancel={() => {
            setParameters({ create: '' });
            setNewKey(undefined);
          }}
        >
          <TextField label="Key" value={newKey} onChange={setNewKey} problem={isTaken ? 'This key exists already.' : undefined} required />
        </TextEditor>
      )}
    </TreePage>
  );
}

function KeyCount({ folder }: { folder: string }) {
  return (
    <Loaded answer={useKeys(folder, true)} what="keys">
      {(keys) => <p>This deletes {plural(keys.length, 'key')} and cannot be undone.</p>}
    </Loaded>
  );
}
