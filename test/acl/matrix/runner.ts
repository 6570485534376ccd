import { randomUUID } from 'node:crypto';
import { type Need, rulesWith, rulesWithout } from '@lictor/server/internal/testing';
import { expect } from 'vitest';
import { CANARY, type Manage } from './fixtures.ts';
import type { Trial } from './trial.ts';

interface Answer {
  readonly status: number;
  readonly text: string;
}

export type Ask = (token: string) => Promise<Answer>;

/** A token with one policy of its own. */
interface Holder {
  readonly token: string;
  readonly policy: { readonly ID: string; readonly Name: string };
}

/** Runs trials against one agent with default deny. */
export class TrialRunner {
  readonly #address: string;
  readonly #managementToken: string;

  /** @param address The agent's URL, without a path */
  constructor(address: string, managementToken: string) {
    this.#address = address;
    this.#managementToken = managementToken;
  }

  /** Returns the holder of exactly the needed permissions, who has made the last request. */
  async expectGuarded(ask: Ask, trial: Trial, needs: readonly Need[], isRead: boolean): Promise<Holder> {
    const { or, shows, changes } = trial;
    const exact = await this.tokenWith(rulesWith(needs));
    const lacking = new Map(needs.length === 0 ? [] : [['a token', '']]);
    for (const need of needs) lacking.set(need, (await this.tokenWith(rulesWithout(or === undefined ? [need] : [need, or]))).token);
    // A permitted read comes first, so that the others meet filled caches. Coordinates and events take a while to appear.
    if (isRead) await expect.poll(async () => (await ask(this.#managementToken)).text).toContain(shows ?? '');
    const state = async (): Promise<unknown> => changes && (await this.send({ method: 'GET', path: changes }, this.#managementToken)).text;
    const before = await state();

    expect(await ask(randomUUID()), 'with an unknown token').toEqual({ status: 403, text: expect.stringMatching(/ACL not found$/) });
    for (const [missing, token] of lacking) expectRefused(await ask(token), trial, `without ${missing}`);
    expect(await state()).toBe(before);

    expectPermitted(await ask(exact.token), trial);
    if (changes !== undefined) await expect.poll(state).not.toBe(before);
    return exact;
  }

  /** Runs the trial of a read on a server. Each request is repeated until its answer is kept, and at last the caller loses its permissions. */
  async expectGuardedWhenKept(routePath: string, trial: Trial): Promise<void> {
    const path = routePath + (trial.rest ?? '').replace('{id}', (await trial.given?.(this.manage)) ?? '');
    const ask: Ask = async (token) => {
      const once = (): Promise<Answer> => this.send({ method: 'GET', path }, token);
      await once();
      await once();
      return once();
    };
    const needs = trial.needs === 'nothing' ? [] : trial.needs;
    const { token, policy } = await this.expectGuarded(ask, trial, needs, true);
    // The agent's cache follows a change in the background, so its next answer need not show it.
    if (needs.length === 0 || path.includes('?cached')) return;
    await this.manage('PUT', `/v1/acl/policy/${policy.ID}`, { ...policy, Rules: '' });
    expectRefused(await this.send({ method: 'GET', path }, token), trial, 'after a change of the policy');
  }

  async send(
    { method, path, streams }: { method: string; path: string; streams?: boolean },
    token: string,
    body?: unknown,
  ): Promise<Answer> {
    const headers = token === '' ? {} : { 'X-Consul-Token': token };
    const response = await fetch(this.#address + path, { method, headers, body: body === undefined ? null : JSON.stringify(body) });
    if (streams !== true || !response.ok) return { status: response.status, text: await response.text() };
    await response.body?.cancel();
    return { status: response.status, text: '' };
  }

  readonly manage: Manage = async (method, path, body) => {
    const { status, text } = await this.send({ method, path }, this.#managementToken, body);
    if (status !== 200) throw new Error(`${method} ${path}: ${status} ${text}`);
    return /"(?:Accessor)?ID": ?"([^"]+)"/.exec(text)?.[1] ?? '';
  };

  async tokenWith(Rules: string): Promise<Holder> {
    const [token, Name] = [randomUUID(), randomUUID()];
    const ID = await this.manage('PUT', '/v1/acl/policy', { Name, Rules });
    await this.manage('PUT', '/v1/acl/token', { SecretID: token, Policies: [{ ID }] });
    return { token, policy: { ID, Name } };
  }
}

export function expectPermitted(answer: Answer, { shows = '', fails }: Trial): void {
  if (fails === undefined) expect(answer).toEqual({ status: 200, text: expect.stringContaining(shows) });
  else expect(answer.text).toMatch(fails);
}

function expectRefused(answer: Answer, { shows, refusal = 403 }: Trial, caller: string): void {
  if (shows === undefined) expect(answer, caller).toEqual({ status: refusal, text: expect.stringContaining('Permission denied') });
  else expect(answer.status, caller).toBeOneOf([200, 403, 404]);
  expect(answer.text, caller).not.toContain(shows ?? CANARY);
}
