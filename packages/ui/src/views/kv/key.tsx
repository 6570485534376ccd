import { useMemo, useState } from 'preact/hooks';
import { useLive } from '../../api/live.ts';
import { link, navigate } from '../../api/location.ts';
import { saveFile } from '../../api/request.ts';
import type { WritePermission } from '../../api/permissions.ts';
import { Action, WriteButton } from '../../components/confirm.tsx';
import { CopyButton } from '../../components/copy.tsx';
import { Loaded } from '../../components/loaded.tsx';
import { Source } from '../../components/source.tsx';
import { faultIn, SyntaxSelect, SyntaxWarning, syntaxOf, useSyntaxCheck } from '../../components/syntax.tsx';
import { TextEditor } from '../../components/text-editor.tsx';
import { Facts, Notice } from '../../components/values.tsx';
import { decodeBase64, maybeText } from '../../text/bytes.ts';
import { plural } from '../../text/format.ts';
import { path } from '../../text/path.ts';
import { MAX_LIVE_LENGTH } from '../../text/syntax/language.ts';
import { baseName, deleteKey, folderLink, foldersAbove, putKey, type StoredKey } from './keys.ts';
import { TreePage } from './tree.tsx';

/** A key opens for reading, so that looking at it cannot change it. */
export function KeyPage({ name }: { name: string }) {
  const answer = useLive<StoredKey[]>(path`/v1/kv/${name}`);
  const [isEditing, setEditing] = useState(false);
  const entry = answer.value?.[0];
  const index = entry?.ModifyIndex ?? 0;
  const bytes = useMemo(() => decodeBase64(entry?.Value ?? null), [entry?.Value]);
  const text = maybeText(bytes);
  const needs: WritePermission = ['key', name];
  const actions = entry && !isEditing && (
    <>
      {text !== undefined && (
        <WriteButton needs={needs} onClick={() => setEditing(true)}>
          Edit
        </WriteButton>
      )}
      {text !== undefined && <CopyButton label="Copy" text={text} />}
      <button type="button" onClick={() => saveFile(baseName(name), bytes)}>
        Download
      </button>
      <Action
        needs={needs}
        verb="Delete"
        title={`Delete ${name}`}
        isDangerous
        effect="This cannot be undone."
        {...deleteKey(name, index)}
        onDone={() => navigate(folderLink(foldersAbove(name).at(-1) ?? ''))}
      />
    </>
  );
  return (
    <TreePage name={name} actions={actions}>
      {entry && (
        <div class="heading">
          <Facts of={{ Size: plural(bytes.length, 'byte'), Flags: entry.Flags, 'Modify index': index }} />
          {text && !isEditing && <SyntaxSelect name={name} text={text} />}
        </div>
      )}
      {entry?.Session && (
        <Notice tone="warn">
          It is locked by the <a href={link('sessions')}>session</a> {entry.Session}.
        </Notice>
      )}
      {isEditing ? (
        <TextEditor
          label="Value"
          title={`Change ${name}`}
          needs={needs}
          name={name}
          stored={{ text: text ?? '', index }}
          write={(edited, from) => putKey(name, edited, from, entry?.Flags)}
          onSaved={() => setEditing(false)}
          onCancel={() => setEditing(false)}
        />
      ) : (
        <Loaded answer={answer} what="values">
          {() =>
            text ? (
              <Value name={name} text={text} />
            ) : (
              <p class="empty">{text === '' ? 'The value is empty.' : 'The value is binary. Download it to see it.'}</p>
            )
          }
        </Loaded>
      )}
    </TreePage>
  );
}

function Value({ name, text }: { name: string; text: string }) {
  const [language] = syntaxOf(name, text);
  const fault = faultIn(useSyntaxCheck(text.length > MAX_LIVE_LENGTH ? 'text' : language, text));
  return (
    <>
      <SyntaxWarning language={language} fault={fault} />
      <Source text={text} language={language} markedLine={fault?.line} />
    </>
  );
}
