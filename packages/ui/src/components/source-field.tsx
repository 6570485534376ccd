import type { ComponentChildren } from 'preact';
import { useId } from 'preact/hooks';
import { withLineFeeds } from '../text/bytes.ts';
import { describeFault, type Fault, type Language, MAX_LIVE_LENGTH } from '../text/syntax/language.ts';
import { type ControlProps, useValidity } from './fields.tsx';
import { Lines } from './source.tsx';

interface Props extends ControlProps<string> {
  readonly language: Language;
  readonly fault?: Fault | undefined;
  /** A fault keeps the form from being submitted. Otherwise it is a warning. */
  readonly isStrict?: boolean;
  /** What the line below the text says while there is no fault. */
  readonly status?: string | undefined;
  readonly placeholder?: string;
  readonly tools?: ComponentChildren;
}

/**
 * Edits a text with colours and line numbers. The control is a plain <textarea> with transparent letters over a coloured copy, so undo, Tab,
 * input methods and screen readers work as in any form. Spell checking is off, because some browsers send the text to their vendor for it.
 */
export function SourceField({ label, value, onChange, language, fault, isStrict = false, status, placeholder, tools }: Props) {
  const id = useId();
  const text = withLineFeeds(value);
  const message = fault && describeFault(fault);
  useValidity(id, isStrict ? message : undefined);
  return (
    <div class="field">
      <div class="heading source-heading">
        <label for={id}>{label}</label>
        <div class="row">{tools}</div>
      </div>
      <div class="source-frame">
        <div class="source-layers">
          {text.length <= MAX_LIVE_LENGTH && (
            <pre aria-hidden="true">
              <Lines text={text} language={language} markedLine={fault?.line} />
            </pre>
          )}
          <textarea
            id={id}
            value={text}
            placeholder={placeholder}
            spellcheck={false}
            autocapitalize="off"
            aria-describedby={`${id}-status`}
            aria-invalid={isStrict && fault !== undefined}
            onInput={(event) => onChange(event.currentTarget.value)}
            onKeyDown={keepIndentation}
          />
        </div>
        <p id={`${id}-status`} class={`source-status ${fault === undefined ? 'plain' : isStrict ? 'bad' : 'warn'}`} aria-live="polite">
          {message ?? status}
        </p>
      </div>
    </div>
  );
}

function keepIndentation(event: KeyboardEvent & { readonly currentTarget: HTMLTextAreaElement }): void {
  if (event.key !== 'Enter' || event.isComposing) return;
  const before = event.currentTarget.value.slice(0, event.currentTarget.selectionStart);
  const indentation = /^[ \t]+/.exec(before.slice(before.lastIndexOf('\n') + 1))?.[0];
  // Only this older interface makes a change that the user can undo.
  if (indentation !== undefined && document.execCommand('insertText', false, `\n${indentation}`)) event.preventDefault();
}
