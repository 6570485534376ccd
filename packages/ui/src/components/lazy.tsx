import { messageOf } from '@lictor/base';
import { signal } from '@preact/signals';
import type { FunctionComponent } from 'preact';
import { useLayoutEffect } from 'preact/hooks';
import { Loading } from './loaded.tsx';
import { Notice } from './values.tsx';

/**
 * Returns a component whose code is fetched when it is first shown. Call it at the top of a module:
 * `const Graph = lazy(async () => (await import('./graph.tsx')).Graph)`.
 */
export function lazy<Props extends object>(load: () => Promise<FunctionComponent<Props>>): FunctionComponent<Props> {
  const outcome = signal<{ readonly Component?: FunctionComponent<Props>; readonly error?: string }>({});
  return function Lazy(props) {
    const { Component, error } = outcome.value;
    useLayoutEffect(() => {
      if (Component !== undefined) return;
      load().then(
        (loaded) => (outcome.value = { Component: loaded }),
        (failure: unknown) => (outcome.value = { error: messageOf(failure) }),
      );
    }, []);
    if (Component !== undefined) return <Component {...props} />;
    if (error === undefined) return <Loading what="the page" />;
    // The names of the files change with each version, so a tab that was opened before an upgrade asks for files that are gone.
    return <Notice tone="bad">A part of this page cannot be loaded. If the agent was upgraded, reload the page. {error}</Notice>;
  };
}
