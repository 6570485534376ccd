import { signal } from '@preact/signals';
import { useEffect, useMemo } from 'preact/hooks';
import { withLineFeeds } from '../text/bytes.ts';
import type { highlight } from '../text/syntax/highlight.ts';
import { type Language, MAX_LIVE_LENGTH, type Token } from '../text/syntax/language.ts';

interface Props {
  readonly text: string;
  readonly language: Language;
  /** The number of a line that has a fault. */
  readonly markedLine?: number | undefined;
}

const highlighter = signal<typeof highlight | undefined>(undefined);

/** Shows a text for reading. It is focusable, so that it can be scrolled with the keyboard. */
export function Source({ text, ...props }: Props) {
  return (
    <pre class="source" tabIndex={0}>
      {text.length > MAX_LIVE_LENGTH ? text : <Lines text={withLineFeeds(text).replace(/\n$/, '')} {...props} />}
    </pre>
  );
}

/** Numbered lines. They get their colours when the grammars have arrived, and stay legible if those never do. */
export function Lines({ text, language, markedLine }: Props) {
  useEffect(() => {
    if (language === 'text') return;
    import('../text/syntax/highlight.ts').then(
      (loaded) => (highlighter.value = loaded.highlight),
      () => undefined,
    );
  }, [language]);
  const lines = useMemo(() => {
    const tokens = language === 'text' ? undefined : highlighter.value?.(text, language);
    return (tokens ?? text.split('\n').map((line): Token[] => [[line]])).map((line, at) => (
      <span class={at + 1 === markedLine ? 'line warn' : 'line'}>
        {line.map(([part, kind]) => (kind === undefined ? part : <span class={`syntax-${kind}`}>{part}</span>))}
        {'\n'}
      </span>
    ));
  }, [text, language, markedLine, highlighter.value]);
  return <>{lines}</>;
}
