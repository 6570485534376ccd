import { signal } from '@preact/signals';

const TOKEN_KEY = 'lictor.token';
const SIGN_IN_KEY = 'lictor.sign-in';
/** The longest time for which a new tab waits for the others, which may all be closed. It still takes an answer that comes later. */
export const HANDOVER_MS = 500;

type Store = Pick<Storage, 'getItem' | 'setItem' | 'removeItem'>;

export type TabMessage = { readonly kind: 'ask' } | { readonly kind: 'offer'; readonly signIn: string; readonly secret: string };

export interface SharedTokenDeps {
  /** The storage that ends with the tab. */
  readonly ofTab: Store;
  /** The lasting storage of all tabs. */
  readonly ofBrowser: Store;
  readonly tellOtherTabs: (message: TabMessage) => void;
  readonly createId: () => string;
  /** A new token discards the page, so a tab with a draft takes none from the others. */
  readonly hasDraft: () => boolean;
}

/**
 * One sign-in for all tabs of a browser.
 *
 * 1. The secret is only in the storage of each tab, and passes between open tabs as a message.
 * 2. The lasting storage has a random ID of the sign-in, which grants nothing. A tab whose secret belongs to another ID drops it, so
 *    signing out also reaches a tab that was asleep or showed another site.
 */
export class SharedToken {
  readonly secret = signal('');
  readonly #deps: SharedTokenDeps;
  #onOffer: (() => void) | undefined;

  constructor(deps: SharedTokenDeps) {
    this.#deps = deps;
    this.secret.value = deps.ofTab.getItem(TOKEN_KEY) ?? '';
  }

  /** Resolves when the tab knows whether it is signed in. */
  async start(): Promise<void> {
    // A tab that an earlier version has signed in has no ID.
    if (this.secret.peek() !== '' && this.#deps.ofTab.getItem(SIGN_IN_KEY) === null) this.set(this.secret.peek());
    if (!this.follow()) return;
    await new Promise<void>((resolve) => {
      this.#onOffer = resolve;
      setTimeout(resolve, HANDOVER_MS);
    });
  }

  /** Signs all tabs in, or out with an empty secret. */
  set(secret: string): void {
    const signIn = secret === '' ? '' : this.#deps.createId();
    this.#keep(secret, signIn);
    store(this.#deps.ofBrowser, SIGN_IN_KEY, signIn);
  }

  /** Catches up with the lasting storage. Returns whether it has asked the other tabs for the secret. */
  follow(): boolean {
    const signIn = this.#dropOutdated();
    const isMissing = signIn !== null && this.secret.peek() === '';
    if (isMissing) this.#deps.tellOtherTabs({ kind: 'ask' });
    return isMissing;
  }

  receive(message: TabMessage): void {
    const signIn = this.#dropOutdated();
    const secret = this.secret.peek();
    if (message.kind === 'ask') {
      if (signIn !== null && secret !== '') this.#deps.tellOtherTabs({ kind: 'offer', signIn, secret });
    } else if (message.signIn === signIn && secret === '' && !this.#deps.hasDraft()) {
      this.#keep(message.secret, signIn);
      this.#onOffer?.();
    }
  }

  /** Returns the ID of the present sign-in. */
  #dropOutdated(): string | null {
    const signIn = this.#deps.ofBrowser.getItem(SIGN_IN_KEY);
    if (signIn !== this.#deps.ofTab.getItem(SIGN_IN_KEY)) this.#keep('', '');
    return signIn;
  }

  #keep(secret: string, signIn: string): void {
    store(this.#deps.ofTab, TOKEN_KEY, secret);
    store(this.#deps.ofTab, SIGN_IN_KEY, signIn);
    this.secret.value = secret;
  }
}

function store(storage: Store, key: string, value: string): void {
  if (value === '') storage.removeItem(key);
  else storage.setItem(key, value);
}
