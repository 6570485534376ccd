import { isDeepStrictEqual } from 'node:util';
import { isObject, type Logger, messageOf } from '@lictor/base';
import type { Admission, AdmissionHandler, AdmissionRequest } from '../common/admission.ts';

type PatchOperation =
  | { readonly op: 'add' | 'replace'; readonly path: string; readonly value: unknown }
  | { readonly op: 'remove'; readonly path: string };

const REVIEW_TYPE = { apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview' } as const;

export interface Review {
  readonly uid: string;
  readonly request: AdmissionRequest;
}

/** @throws Error when the text is no request of an AdmissionReview */
export function parseReview(text: string): Review {
  const review: unknown = JSON.parse(text);
  const request = isObject(review) && review['apiVersion'] === REVIEW_TYPE.apiVersion ? review['request'] : undefined;
  if (!isObject(request) || typeof request['uid'] !== 'string')
    throw new Error(`the body is no AdmissionReview of ${REVIEW_TYPE.apiVersion}`);
  // The API server has decoded the objects by their types. A handler that fails on another sender's objects denies them.
  return { uid: request['uid'], request: { namespace: '', oldObject: null, ...request } as unknown as AdmissionRequest };
}

/** Returns the AdmissionReview with the handler's decision. A handler that throws denies. */
export async function answerReview({ uid, request }: Review, handler: AdmissionHandler, logger: Logger): Promise<object> {
  try {
    return { ...REVIEW_TYPE, response: { uid, ...responseOf(await handler(request), request) } };
  } catch (error) {
    logger.error('cannot decide on an object', { namespace: request.namespace, error: messageOf(error) });
    const status = { code: 500, message: `Lictor's controller cannot decide: ${messageOf(error)}` };
    return { ...REVIEW_TYPE, response: { uid, allowed: false, status } };
  }
}

function responseOf(admission: Admission, { object }: AdmissionRequest): object {
  if (!admission.isAllowed) return { allowed: false, status: { code: 400, message: admission.problems.join('; ') } };
  const { changed = object, warnings = [] } = admission;
  const patch = patchBetween(object, changed);
  return {
    allowed: true,
    ...(warnings.length > 0 && { warnings }),
    ...(patch.length > 0 && { patchType: 'JSONPatch', patch: Buffer.from(JSON.stringify(patch)).toString('base64') }),
  };
}

/** Returns a JSON patch (RFC 6902) that turns `before` into `after`. A list that differs is replaced as a whole. */
export function patchBetween(before: unknown, after: unknown, path = ''): PatchOperation[] {
  if (isDeepStrictEqual(before, after)) return [];
  if (before === undefined) return [{ op: 'add', path, value: after }];
  if (after === undefined) return [{ op: 'remove', path }];
  if (!isObject(before) || !isObject(after)) return [{ op: 'replace', path, value: after }];
  const [old, changed] = [new Map(Object.entries(before)), new Map(Object.entries(after))];
  return [...new Set([...old.keys(), ...changed.keys()])].flatMap((key) =>
    patchBetween(old.get(key), changed.get(key), `${path}/${key.replaceAll('~', '~0').replaceAll('/', '~1')}`),
  );
}
