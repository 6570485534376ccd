import { messageOf } from '@lictor/base';
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { useDraftGuard } from '../api/draft.ts';
import type { WritePermission } from '../api/permissions.ts';
import type { Operation } from '../api/request.ts';
import { keepLineEndings, withLineFeeds } from '../text/bytes.ts';
import { indentJson } from '../text/format.ts';
import { checkSyntax } from '../text/syntax/check.ts';
import { describeFault, detectLanguage, type Language, LANGUAGES, MAX_LIVE_LENGTH } from '../text/syntax/language.ts';
import { propose, WriteButton } from './confirm.tsx';
import { Conflict, Diff } from './diff.tsx';
import { Form } from './fields.tsx';
import { SourceField } from './source-field.tsx';
import { faultIn, syntaxOf, SyntaxSelect, SyntaxWarning, useSyntaxCheck } from './syntax.tsx';
import { Notice } from './values.tsx';

const TYPING_PAUSE_MS = 250;

interface Props {
  readonly label: string;
  readonly title: string;
  readonly needs: WritePermission;
  /** The stored text and its index, which is 0 when nothing is stored. */
  readonly stored: { readonly text: string; readonly index: number };
  /** The name of a text that may have any syntax. Its extension suggests one, and the user can choose another. */
  readonly name?: string;
  /** The text to begin with, when nothing is stored. */
  readonly template?: string;
  /** Returns the write that replaces the version with this index. @throws Error when the text is unusable */
  readonly write: (text: string, index: number) => Operation | Promise<Operation>;
  readonly onEdit?: () => void;
  readonly onSaved: () => void;
  readonly onCancel: () => void;
  readonly children?: ComponentChildren;
}

/** Edits a text, shows the difference, and writes by compare-and-set. A change by another writer is shown, and the draft survives it. */
export function TextEditor({ label, title, needs, stored, name, template = '', write, onEdit, onSaved, onCancel, children }: Props) {
  const [base, setBase] = useState(stored);
  const [draft, setDraft] = useState(stored.text || template);
  const [error, setError] = useState<string>();
  const [isEdited, setEdited] = useState(false);
  useDraftGuard(isEdited);
  const language = name === undefined ? detectLanguage('', draft) : syntaxOf(name, draft)[0];
  const isLong = draft.length > MAX_LIVE_LENGTH;
  const syntax = useSyntaxCheck(isLong ? 'text' : language, draft, TYPING_PAUSE_MS);
  const edit = (text: string): void => {
    setDraft(text);
    setEdited(true);
    setError(undefined);
    onEdit?.();
  };
  const format = async (): Promise<void> => {
    const fault = faultIn(await checkSyntax('json', draft));
    if (fault !== undefined) throw new Error(`Only valid JSON can be formatted. ${describeFault(fault)}`);
    edit(indentJson(draft));
  };
  const review = async (): Promise<void> => {
    const text = keepLineEndings(base.text, draft);
    const effect = <Change language={language} before={base.text} after={text} />;
    try {
      propose({ title, verb: 'Save', effect, ...(await write(text, base.index)), onDone: onSaved });
      setError(undefined);
    } catch (failure) {
      setError(messageOf(failure));
    }
  };
  return (
    <Form onSubmit={() => void review()}>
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
      <SourceField
        label={label}
        value={draft}
        onChange={edit}
        language={language}
        fault={faultIn(syntax)}
        status={isLong ? 'This text is too long for colours. It is checked when you review it.' : syntax && `Valid ${LANGUAGES[language]}`}
        tools={
          <>
            {language === 'json' && (
              <button type="button" onClick={() => void format().catch((failure: unknown) => setError(messageOf(failure)))}>
                Format JSON
              </button>
            )}
            {name !== undefined && <SyntaxSelect name={name} text={draft} />}
          </>
        }
      />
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

function Change({ language, before, after }: { language: Language; before: string; after: string }) {
  const losesLineEndings = before !== after && keepLineEndings(before, withLineFeeds(before)) !== before;
  return (
    <>
      <SyntaxWarning language={language} fault={faultIn(useSyntaxCheck(language, after))} />
      {losesLineEndings && <Notice tone="warn">The stored text has several kinds of line endings. Saving gives all lines the same.</Notice>}
      <Diff before={before} after={after} />
    </>
  );
}
