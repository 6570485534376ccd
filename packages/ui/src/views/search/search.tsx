import { Search } from 'lucide';
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { mayLeavePage } from '../../api/draft.ts';
import { navigate } from '../../api/location.ts';
import { token } from '../../api/session.ts';
import { Icon } from '../../components/icon.tsx';
import { formatCount, plural } from '../../text/format.ts';
import { type Result, useResults } from './results.ts';

const LABEL = 'Search services, nodes, keys and pages';

export function SearchButton() {
  const [isOpen, setOpen] = useState(false);
  useLayoutEffect(() => {
    const onKey = (event: KeyboardEvent): void => {
      if (!isShortcut(event) || document.querySelector('dialog[open]')) return;
      event.preventDefault();
      setOpen(true);
    };
    addEventListener('keydown', onKey);
    return () => removeEventListener('keydown', onKey);
  }, []);
  return (
    <>
      <button
        type="button"
        class="search-button"
        aria-label="Search everything"
        aria-keyshortcuts="/ Control+K Meta+K"
        onClick={() => setOpen(true)}
      >
        <Icon of={Search} />
        <span>Search</span>
      </button>
      {isOpen && <SearchDialog key={token.value} onClose={() => setOpen(false)} />}
    </>
  );
}

function isShortcut({ key, ctrlKey, metaKey, altKey, shiftKey, target, defaultPrevented }: KeyboardEvent): boolean {
  if (defaultPrevented) return false;
  if (ctrlKey || metaKey) return key === 'k' && !altKey && !shiftKey;
  return key === '/' && !(target instanceof HTMLElement && (target.isContentEditable || target.matches('input, textarea, select')));
}

/** A combobox by ARIA's pattern: the focus stays in the field, and the arrow keys move the selection through the list. */
function SearchDialog({ onClose }: { onClose: () => void }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const listId = useId();
  const [text, setText] = useState('');
  // The selection is kept as an address, so that it stays on its result when a slower list arrives.
  const [chosen, setChosen] = useState<string>();
  const { groups, gaps, isLoading } = useResults(text);
  const results = groups.flatMap((group) => group.results);
  const selected = results.find(({ href }) => href === chosen) ?? results[0];
  const idOf = (result: Result): string => `${listId}-${results.indexOf(result)}`;
  useLayoutEffect(() => dialog.current?.showModal(), []);
  useLayoutEffect(() => {
    dialog.current?.querySelector('[aria-selected="true"]')?.scrollIntoView({ block: 'nearest' });
  }, [selected?.href]);

  // The dialog's own event can come after the keystroke that opens the next search. The owner is told at once, and the late event is ignored.
  const close = (): void => {
    dialog.current?.close();
    onClose();
  };
  const open = (result: Result | undefined): void => {
    if (result === undefined || !mayLeavePage()) return;
    close();
    navigate(result.href);
  };
  const move = (step: number): void => setChosen(selected && results.at((results.indexOf(selected) + step) % results.length)?.href);
  const keys: Partial<Record<string, () => void>> = {
    ArrowUp: () => move(-1),
    ArrowDown: () => move(1),
    Enter: () => open(selected),
    Escape: close,
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const act = keys[event.key];
    if (act === undefined || event.isComposing) return;
    event.preventDefault();
    act();
  };
  const total = groups.reduce((sum, group) => sum + group.total, 0);
  return (
    <dialog
      ref={dialog}
      class="palette"
      aria-label="Search"
      onClose={({ currentTarget }) => currentTarget.isConnected && onClose()}
      onClick={({ target }) => target === dialog.current && close()}
    >
      <div class="search-field">
        <Icon of={Search} />
        <input
          role="combobox"
          aria-label={LABEL}
          placeholder={LABEL}
          aria-autocomplete="list"
          aria-expanded={results.length > 0}
          aria-controls={listId}
          aria-activedescendant={selected && idOf(selected)}
          autocomplete="off"
          autocapitalize="off"
          spellcheck={false}
          value={text}
          onInput={(event) => {
            setText(event.currentTarget.value);
            setChosen(undefined);
          }}
          onKeyDown={onKeyDown}
        />
      </div>
      <div id={listId} role="listbox" aria-label="Results" hidden={results.length === 0}>
        {groups.map((group) => (
          <div key={group.title} role="group" aria-label={group.title}>
            <p aria-hidden="true">
              {group.title}
              {group.total > group.results.length && <span>{`${group.results.length} of ${formatCount(group.total)}`}</span>}
            </p>
            {group.results.map((result) => (
              <div
                key={result.href}
                id={idOf(result)}
                role="option"
                aria-selected={result === selected}
                onPointerMove={() => setChosen(result.href)}
                onClick={() => open(result)}
              >
                <Icon of={result.icon} />
                <span>{result.name}</span>
                {result.detail && <small>{result.detail}</small>}
              </div>
            ))}
          </div>
        ))}
      </div>
      <div class="palette-status">
        <p role="status" aria-busy={isLoading || undefined}>
          {isLoading ? 'Searching…' : [`${plural(total, 'result')}.`, ...gaps].join(' ')}
        </p>
        <p aria-hidden="true">
          <kbd>↑</kbd> <kbd>↓</kbd> select <kbd>Enter</kbd> open <kbd>Esc</kbd> close
        </p>
      </div>
    </dialog>
  );
}
