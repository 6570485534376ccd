import { messageOf } from '@lictor/base';
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { useDraftGuard } from '../api/draft.ts';
import type { Operation } from '../api/request.ts';
import type { WritePermission } from '../api/permissions.ts';
import { keepLineEndings } from '../text/bytes.ts';
import { propose, WriteButton } from './confirm.tsx';
import { Conflict } from './conflict.tsx';
import { Diff } from './diff.tsx';
import { Form, TextArea } from './fields.tsx';
import { Notice } from './values.tsx';

interface Props {
  readonly label: string;
  readonly title: string;
  readonly needs: WritePermission;
  /** The stored text and its index, which is 0 when nothing is stored. */
  readonly stored: { readonly text: string; readonly index: number };
  /** The text to begin with, when nothing is stored. */
  readonly template?: string;
  /** Returns the write that replaces the version with this index. @throws Error when the text is unusable */
  readonly write: (text: string, index: number) => Operation;
  readonly onEdit?: () => void;
  readonly onSaved: () => void;
  readonly onCancel: () => void;
  readonly children?: ComponentChildren;
}

/** Edits a text, shows the difference, and writes by compare-and-set. A change by another writer is shown, and the draft survives it. */
export function TextEditor({ label, title, needs, stored, template = '', write, onEdit, onSaved, onCancel, children }: Props) {
  const [base, setBase] = useState(stored);
  const [draft, setDraft] = useState(stored.text || template);
  const [error, setError] = useState<string>();
  const [isEdited, setEdited] = useState(false);
  useDraftGuard(isEdited);
  const edit = (text: string): void => {
    setDraft(text);
    setEdited(true);
    onEdit?.();
  };
  const review = (): void => {
    const text = keepLineEndings(base.text, draft);
    try {
      propose({ title, verb: 'Save', effect: <Diff before={base.text} after={text} />, ...write(text, base.index), onDone: onSaved });
      setError(undefined);
    } catch (failure) {
      setError(messageOf(failure));
    }
  };
  return (
    <Form onSubmit={review}>
      {children}
      {stored.index !== base.index && (
        <Conflict
          base={base.text}
          stored={stored.text}
          isDeleted={stored.index === 0}
          advice="Copy what you want to keep into your text."
          onContinue={() => setBase(stored)}
        />
      )}
      <TextArea label={label} value={draft} onChange={edit} />
      {error !== undefined && <Notice tone="bad">{error}</Notice>}
      <div class="row">
        <WriteButton needs={needs}>Review changes</WriteButton>
        <button type="button" onClick={onCancel}>
          Discard
        </button>
      </div>
    </Form>
  );
}
