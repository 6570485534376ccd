import { messageOf } from '@lictor/base';
import type { ComponentChildren } from 'preact';
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { Form } from './fields.tsx';
import { Notice } from './values.tsx';

interface Props {
  readonly title: string;
  /** The text of the submit button. */
  readonly verb: string;
  readonly isDangerous?: boolean | undefined;
  /** The dialog closes when this succeeds, and shows the error when it fails. */
  readonly run: (() => Promise<unknown>) | undefined;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
}

/** A modal form. The browser keeps the focus inside, closes it on Escape, and returns the focus afterwards. */
export function Dialog({ title, verb, isDangerous, run, onClose, children }: Props) {
  const dialog = useRef<HTMLDialogElement>(null);
  const titleId = useId();
  const [isRunning, setRunning] = useState(false);
  const [error, setError] = useState<string>();
  useLayoutEffect(() => dialog.current?.showModal(), []);
  const close = (): void => dialog.current?.close();
  const submit = (): void => {
    if (run === undefined || isRunning) return;
    setRunning(true);
    run().then(close, (failure: unknown) => {
      setError(messageOf(failure));
      setRunning(false);
    });
  };
  return (
    <dialog ref={dialog} aria-labelledby={titleId} onClose={onClose} onCancel={(event) => isRunning && event.preventDefault()}>
      <Form onSubmit={submit}>
        <h2 id={titleId}>{title}</h2>
        {children}
        {error !== undefined && <Notice tone="bad">{error}</Notice>}
        <div class="row end">
          <button type="button" disabled={isRunning} onClick={close}>
            {run ? 'Cancel' : 'Close'}
          </button>
          {run && (
            <button type="submit" class={isDangerous ? 'danger' : 'primary'} aria-disabled={isRunning}>
              {verb}
            </button>
          )}
        </div>
      </Form>
    </dialog>
  );
}
