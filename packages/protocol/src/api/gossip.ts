import {
  boolean,
  bytes,
  completeObject,
  type Immutable,
  type Infer,
  integer,
  nullable,
  nullWhenEmpty,
  object,
  record,
  string,
} from '../schema/index.ts';

/** A user event that is sent to all agents of a datacenter. */
export const firedEvent = completeObject({
  /** A UUID. Agents ignore an event that they receive again. */
  ID: string(),
  Name: string(),
  Payload: nullable(nullWhenEmpty(bytes())),
  /** Regular expressions; empty ones match every node. */
  NodeFilter: string(),
  ServiceFilter: string(),
  TagFilter: string(),
  Version: integer(),
});
export type FiredEvent = Immutable<Infer<typeof firedEvent>>;

/** Body of POST, PUT and DELETE /v1/operator/keyring. */
export const keyringRequest = object({ Key: string() });
export type KeyringRequest = Infer<typeof keyringRequest>;

export const KEYRING_OPERATIONS = ['list', 'install', 'use', 'remove'] as const;
export type KeyringOperation = (typeof KEYRING_OPERATIONS)[number];

/** The answers of the members of one gossip pool to a keyring operation. */
export const keyringReport = object({
  WAN: boolean(),
  Datacenter: string(),
  /** Error messages by member name. */
  Messages: record(string()),
  /** For `list`: the number of members that have each key installed, by base64 key. */
  Keys: record(integer()),
  /** For `list`: the number of members that encrypt with each key, by base64 key. */
  PrimaryKeys: record(integer()),
  NumNodes: integer(),
  /** Empty when all members succeeded. */
  Error: string(),
});
export type KeyringReport = Immutable<Infer<typeof keyringReport>>;
