import type { ComponentChildren } from 'preact';
import { useId, useLayoutEffect } from 'preact/hooks';

/** What a form says below a field. A problem takes the place of the hint, and keeps the form from being submitted. */
export interface FieldMessages {
  readonly hint?: string | undefined;
  readonly problem?: string | undefined;
}

/** The props of a component that edits a value. */
export interface Editing<Value> {
  readonly value: Value;
  readonly onChange: (value: Value) => void;
}

export interface ControlProps<Value> extends Editing<Value> {
  readonly label: string;
}

export interface InputProps extends ControlProps<string>, FieldMessages {
  readonly required?: boolean;
  readonly readOnly?: boolean;
  readonly placeholder?: string;
  readonly suggestions?: readonly string[];
  /** Masks the text, and marks it as a one-time code, so that the browser does not take it for a password to store. */
  readonly isSecret?: boolean;
}

const MAX_SUGGESTIONS = 20;

export function Form({ onSubmit, children }: { onSubmit: () => void; children: ComponentChildren }) {
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        onSubmit();
      }}
    >
      {children}
    </form>
  );
}

interface FieldProps extends FieldMessages {
  readonly label: string;
  /** Renders the control with the ID of the label, and with the attributes that tie the remarks to it. */
  readonly children: (id: string, described: { 'aria-describedby': string | undefined; 'aria-invalid': boolean }) => ComponentChildren;
}

export function Field({ label, hint, problem, children }: FieldProps) {
  const id = useId();
  const remark = problem ?? hint;
  useValidity(id, problem);
  return (
    <div class="field">
      <label for={id}>{label}</label>
      {children(id, { 'aria-describedby': remark && `${id}-remark`, 'aria-invalid': problem !== undefined })}
      {remark && (
        <p id={`${id}-remark`} class={problem === undefined ? 'remark plain' : 'remark bad'} aria-live="polite">
          {remark}
        </p>
      )}
    </div>
  );
}

/** While a control has a problem, the browser refuses to submit its form, moves the focus to it, and tells the problem. */
export function useValidity(id: string, problem = ''): void {
  useLayoutEffect(() => (document.getElementById(id) as HTMLInputElement | null)?.setCustomValidity(problem), [problem]);
}

export function TextField({ label, onChange, suggestions, isSecret, hint, problem, ...input }: InputProps) {
  const listId = useId();
  const offered = suggestions?.filter((each) => each.includes(input.value)).slice(0, MAX_SUGGESTIONS);
  return (
    <Field label={label} hint={hint} problem={problem}>
      {(id, described) => (
        <>
          <input
            {...input}
            {...described}
            id={id}
            {...(isSecret ? { type: 'password', autocomplete: 'one-time-code' } : { list: offered && listId, autocomplete: 'off' })}
            autocapitalize="off"
            spellcheck={false}
            onInput={(event) => onChange(event.currentTarget.value)}
          />
          {offered && (
            <datalist id={listId}>
              {offered.map((each) => (
                <option value={each} />
              ))}
            </datalist>
          )}
        </>
      )}
    </Field>
  );
}

/** A drop-down list. `options` is a list of values, or maps each value to its label. */
export function Select<Value extends string>({
  label,
  value,
  onChange,
  options,
}: ControlProps<Value> & { options: readonly Value[] | Readonly<Record<Value, string>> }) {
  const named = Object.entries<string>(options).map(([key, name]) => [Array.isArray(options) ? name : key, name]);
  const choose = (select: HTMLSelectElement): void => {
    const chosen = select.value as Value;
    // A refused choice causes no render, so the element is reset here.
    select.value = value;
    onChange(chosen);
  };
  return (
    <Field label={label}>
      {(id) => (
        <select id={id} value={value} onChange={(event) => choose(event.currentTarget)}>
          {named.map(([each, name]) => (
            <option value={each}>{name}</option>
          ))}
        </select>
      )}
    </Field>
  );
}

export function Checkbox({ label, value, onChange }: ControlProps<boolean>) {
  return (
    <label class="checkbox">
      <input type="checkbox" checked={value} onChange={(event) => onChange(event.currentTarget.checked)} />
      {label}
    </label>
  );
}
