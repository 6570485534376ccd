import { X } from 'lucide';
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { formatCount } from '../text/format.ts';
import { findOptions, type PickerOption } from '../text/picker-options.ts';
import { type ControlProps, useValidity } from './fields.tsx';
import { Icon } from './icon.tsx';

/** Only this many options are rendered. The search covers all. */
const MAX_SHOWN = 50;

export interface PickerProps<Item> extends ControlProps<readonly Item[]> {
  readonly placeholder: string;
  /** Returns the text that shows and identifies an item. */
  readonly nameOf: (item: Item) => string;
  readonly options: readonly PickerOption<Item>[];
  /** Returns the items that a typed text stands for, where users may name what does not exist yet. */
  readonly parse?: (text: string) => readonly PickerOption<Item>[];
  /** Says why a text finds nothing. */
  readonly nothing: string;
  readonly problem?: string | undefined;
}

/** Chooses several items from a long list, as a combobox of WAI-ARIA: typing searches, the arrow keys move, and Enter adds. */
export function Picker<Item>({ label, placeholder, value, onChange, nameOf, options, parse, nothing, problem }: PickerProps<Item>) {
  const id = useId();
  const input = useRef<HTMLInputElement>(null);
  const [search, setSearch] = useState('');
  /** The position of the option that Enter adds; undefined while the list is closed. */
  const [position, setPosition] = useState<number>();
  const text = search.trim();
  const found = position === undefined ? [] : findOptions([...options, ...(parse?.(text) ?? [])], text, value, nameOf);
  const shown = found.slice(0, MAX_SHOWN);
  const active = Math.min(position ?? 0, shown.length - 1);
  const activeId = active < 0 ? undefined : `${id}-${active}`;
  // A text that was typed but not added would otherwise be lost without a word.
  useValidity(id, text === '' ? problem : `"${text}" has not been added. Choose from the list, or clear the field.`);
  useLayoutEffect(() => void (activeId && document.getElementById(activeId)?.scrollIntoView({ block: 'nearest' })), [activeId]);

  const add = (item: Item): void => {
    onChange([...value, item]);
    setSearch('');
    setPosition(undefined);
  };
  const remove = (item: Item): void => {
    onChange(value.filter((each) => each !== item));
    input.current?.focus();
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.isComposing) return;
    const option = shown[active];
    if (event.key === 'ArrowDown') setPosition(position === undefined || active === shown.length - 1 ? 0 : active + 1);
    else if (event.key === 'ArrowUp') setPosition(active > 0 ? active - 1 : MAX_SHOWN);
    else if (position === undefined) return;
    else if (event.key === 'Escape') setPosition(undefined);
    else if (event.key !== 'Enter') return;
    else if (option !== undefined) add(option.item);
    event.preventDefault();
  };

  return (
    <div class="field picker">
      <label for={id}>{label}</label>
      <div class="picker-control">
        {value.length > 0 && (
          <ul aria-label={`Chosen ${label.toLowerCase()}`}>
            {value.map((item) => (
              <li key={nameOf(item)}>
                {nameOf(item)}
                <button type="button" aria-label={`Remove ${nameOf(item)}`} onClick={() => remove(item)}>
                  <Icon of={X} />
                </button>
              </li>
            ))}
          </ul>
        )}
        <input
          id={id}
          ref={input}
          type="text"
          role="combobox"
          aria-autocomplete="list"
          aria-expanded={shown.length > 0}
          aria-controls={`${id}-options`}
          aria-activedescendant={activeId}
          aria-describedby={problem && `${id}-remark`}
          aria-invalid={problem !== undefined}
          autocomplete="off"
          autocapitalize="off"
          spellcheck={false}
          placeholder={placeholder}
          value={search}
          onInput={(event) => {
            setSearch(event.currentTarget.value);
            setPosition(0);
          }}
          onClick={() => setPosition(position ?? 0)}
          onBlur={() => setPosition(undefined)}
          onKeyDown={onKeyDown}
        />
        {/* A press inside the list must not take the focus from the input, because that closes the list. */}
        <div class="picker-popup" hidden={position === undefined} onMouseDown={(event) => event.preventDefault()}>
          <div id={`${id}-options`} role="listbox" aria-label={`Offered ${label.toLowerCase()}`} hidden={shown.length === 0} tabIndex={-1}>
            {shown.map(({ item, detail }, at) => (
              <div id={`${id}-${at}`} role="option" aria-selected={at === active} onClick={() => add(item)}>
                {nameOf(item)} <span class="muted">{detail}</span>
              </div>
            ))}
          </div>
          <p class="muted" role="status">
            {position !== undefined &&
              found.length === 0 &&
              (value.some((item) => nameOf(item) === text) ? 'It is chosen already.' : nothing)}
            {found.length > MAX_SHOWN && `${MAX_SHOWN} of ${formatCount(found.length)} are shown. Type to search all.`}
          </p>
        </div>
      </div>
      {problem && (
        <p id={`${id}-remark`} class="remark bad" role="status">
          {problem}
        </p>
      )}
    </div>
  );
}
