import {
  ConnectionError,
  ENHANCE_YOUR_CALM,
  FLOW_CONTROL_ERROR,
  FRAME_SIZE_ERROR,
  MAX_PAYLOAD_BYTES,
  MAX_WINDOW_BYTES,
  PROTOCOL_ERROR,
} from './frame.ts';

/** The ids of settings (RFC 9113, section 6.5.2). */
export const HEADER_TABLE_SIZE = 1;
export const ENABLE_PUSH = 2;
export const MAX_CONCURRENT_STREAMS = 3;
export const INITIAL_WINDOW_SIZE = 4;
export const MAX_FRAME_SIZE = 5;
export const MAX_HEADER_LIST_SIZE = 6;

export type Setting = readonly [id: number, value: number];

const SETTING_BYTES = 6;
/** The most settings in one frame, as in nghttp2 (CVE-2020-11080). */
const MAX_SETTINGS = 32;
const LARGEST_FRAME_SIZE = 2 ** 24 - 1;

/** Returns the settings of a frame in their order, with those that we do not know. @throws ConnectionError */
export function parseSettings(payload: Buffer): Setting[] {
  if (payload.length % SETTING_BYTES !== 0) throw new ConnectionError(FRAME_SIZE_ERROR, 'a SETTINGS frame has the wrong length');
  if (payload.length > MAX_SETTINGS * SETTING_BYTES) throw new ConnectionError(ENHANCE_YOUR_CALM, 'too many settings');
  const settings: Setting[] = [];
  for (let at = 0; at < payload.length; at += SETTING_BYTES) {
    const id = payload.readUInt16BE(at);
    const value = payload.readUInt32BE(at + 2);
    if (id === INITIAL_WINDOW_SIZE && value > MAX_WINDOW_BYTES) throw new ConnectionError(FLOW_CONTROL_ERROR, 'a window is too large');
    const isBadFrameSize = id === MAX_FRAME_SIZE && (value < MAX_PAYLOAD_BYTES || value > LARGEST_FRAME_SIZE);
    if (isBadFrameSize || (id === ENABLE_PUSH && value > 1)) throw new ConnectionError(PROTOCOL_ERROR, 'a setting is out of range');
    settings.push([id, value]);
  }
  return settings;
}

export function encodeSettings(settings: readonly Setting[]): Buffer {
  const payload = Buffer.alloc(settings.length * SETTING_BYTES);
  for (const [position, [id, value]] of settings.entries()) {
    payload.writeUInt16BE(id, position * SETTING_BYTES);
    payload.writeUInt32BE(value, position * SETTING_BYTES + 2);
  }
  return payload;
}
